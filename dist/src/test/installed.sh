#!/usr/bin/env bash
# The checks of scripts/test-package. They run as root in its container, and change that machine.
set -euo pipefail

[[ "$(systemd-detect-virt --container)" == systemd-nspawn ]] || { echo "Run scripts/test-package." >&2; exit 2; }
export DEBIAN_FRONTEND=noninteractive
units=(perigee-nameserver perigee-broker)
passed=0

# expect WHAT PATTERN COMMAND...: the output of the command, with "exit CODE" as its last line, matches the pattern.
expect()
{
    local -r what="$1" pattern="$2"
    local output code=0
    shift 2
    output="$("$@" 2>&1)" || code=$?
    output+=$'\n'"exit $code"
    if [[ ! "$output" =~ $pattern ]]
    then
        printf 'FAILED %s\n  %s\n  expected: %s\n%s\n' "$what" "$*" "$pattern" "$output"
        journalctl --no-pager -n 30 -u 'perigee-*'
        exit 1
    fi
    printf 'ok  %s\n' "$what"
    passed=$((passed + 1))
}

as()
{
    runuser -u "$1" -- "${@:2}"
}

property()
{
    systemctl show --value -p "$1" perigee-broker
}

in_sandbox()
{
    nsenter --target "$(property MainPID)" --mount "$@"
}

health()
{
    exec 3<> "/dev/tcp/127.0.0.1/$1"
    printf 'GET /health HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n' >&3
    head -n 1 <&3
}

await_health()
{
    local -r deadline=$((SECONDS + 60))
    until [[ "$(health "$1")" == *' 200 '* ]]
    do
        ((SECONDS < deadline)) || return 1
        sleep 0.1
    done
}

await_restart()
{
    local -r deadline=$((SECONDS + 60))
    until [[ "$(property NRestarts)" == 1 && "$(property SubState)" == running ]]
    do
        ((SECONDS < deadline)) || return 1
        sleep 0.1
    done
}

systemctl is-system-running --wait > /dev/null || true
useradd --create-home alice
cd /tmp
install -m 644 /root/perigee.deb .

expect "command 1 installs" 'Perigee is running.*exit 0$' apt-get install -y --no-install-recommends ./perigee.deb
expect "command 2 sends" 'stored demo/.*exit 0$' as perigee perigee pub demo first
expect "both services run" $'^active\nactive\nexit 0$' systemctl is-active "${units[@]}"
expect "both start at boot" $'^enabled\nenabled\nexit 0$' systemctl is-enabled "${units[@]}"
expect "the units are valid" $'^\nexit 0$' systemd-analyze verify "${units[@]/%/.service}"
expect "the broker is healthy" ' 200 ' health 10911
expect "the NameServer is healthy" ' 200 ' health 9876
expect "the broker has no privileges" $'Umask:\t0007.*CapBnd:\t0{16}.*NoNewPrivs:\t1.*Seccomp:\t2' \
    cat "/proc/$(property MainPID)/status"
expect "the broker cannot write elsewhere" 'Read-only file system' in_sandbox touch /var/lib/other
expect "the sandbox is tight" 'exit 0$' systemd-analyze security --threshold=20 "${units[@]/%/.service}"

expect "users outside the group need credentials" 'PG-7002.*exit 1$' as alice perigee pub demo refused
echo 'users.alice { read = ["demo"] }' >> /etc/perigee/access/policy.conf
expect "root applies a policy" 'exit 0$' perigee access apply /etc/perigee/access/policy.conf
perigee access issue user alice --dir /etc/perigee/access > alice.pem
chown alice alice.pem
expect "users have its rights" 'first.*exit 0$' as alice perigee sub demo --until end --credentials alice.pem
expect "they have no others" 'PG-7006.*exit 1$' as alice perigee pub demo refused --credentials alice.pem
expect "they cannot read the token" 'Permission denied' as alice cat /etc/perigee/broker.conf
adduser --quiet alice perigee
expect "members of the group share memory" 'answers through shared memory' as alice perigee doctor
expect "they send" '^stored demo/.*exit 0$' as alice perigee pub demo second
expect "they see the counters" 'durable.*exit 0$' as alice perigee stat
expect "they cannot read the token either" 'Permission denied' as alice cat /etc/perigee/broker.conf
for secret in broker.pem nameserver.pem access/authority.key access/admin.pem
do
    expect "they cannot read $secret" 'Permission denied' as alice cat "/etc/perigee/$secret"
done
expect "they cannot read the data directory" 'Permission denied' as alice ls /var/lib/perigee
expect "root does not trust the service account" 'PG-7002' perigee topics
perigee access issue broker b0 --dir /etc/perigee/access --out /etc/perigee/broker.pem
expect "rotated credentials keep their owner" '^perigee 600' stat -c '%U %a' /etc/perigee/broker.pem

expect "the gateway is off" '^inactive' systemctl is-active perigee-gateway
perigee access issue gateway g0 --dir /etc/perigee/access --out /etc/perigee/gateway.pem
install -m 600 /dev/null /etc/perigee/gateway.secrets
chown perigee /etc/perigee/gateway.{pem,secrets}
sed -i 's|^#\(perigee.* = /etc/\)|\1|' /etc/perigee/gateway.conf
expect "an operator can enable it" 'exit 0$' systemctl enable --now perigee-gateway
expect "its unit is valid" $'^\nexit 0$' systemd-analyze verify perigee-gateway.service
expect "it reaches the broker from its sandbox" 'exit 0$' await_health 19877

kill -KILL "$(property MainPID)"
expect "a killed broker is restarted" 'exit 0$' await_restart
expect "its messages are kept" 'first.*second|second.*first' as alice perigee sub demo --until end --raw
systemctl stop perigee-broker
expect "a stop is clean" '^success' property Result
expect "it leaves no shared memory" $'^\nexit 0$' ls -A /dev/shm/perigee-perigee

echo 'perigee.brokr.name = x' >> /etc/perigee/broker.conf
expect "a wrong setting fails the start" 'exit 1$' systemctl start perigee-broker
systemctl stop perigee-broker
journalctl --sync
expect "the journal names it" "there is no setting 'perigee.brokr.name'" journalctl -u perigee-broker
sed -i 's/^perigee.brokr.name.*/perigee.journal.retention.time = 96h/' /etc/perigee/broker.conf
systemctl start perigee-broker
expect "a start returns when the broker is ready" ' 200 ' health 10911

before="$(property MainPID)"
dpkg-deb --raw-extract perigee.deb newer
sed -i 's/^Version: .*/&+1/' newer/DEBIAN/control
dpkg-deb -Znone --build newer newer.deb > /dev/null
expect "an upgrade installs" 'exit 0$' apt-get install -y ./newer.deb
expect "it restarts the broker" 'exit 0$' test "$(property MainPID)" -ne "$before" -a "$(property SubState)" = running
expect "it keeps the settings" 'retention.time=96h' \
    sh -c 'grep " pid " /var/lib/perigee/broker/logs/server.log | tail -n 1'
expect "it keeps the messages" 'first.*second|second.*first' as alice perigee sub demo --until end --raw
expect "it keeps the gateway running" '^active' systemctl is-active perigee-gateway
expect "it keeps access control" 'PG-7002' perigee topics
sed -i 's/^#perigee.security.mode.*/perigee.security.mode = off/' /etc/perigee/{broker,nameserver}.conf
systemctl restart "${units[@]}"
expect "a setting turns it off" 'demo.*exit 0$' perigee topics
sed -i '/^perigee.security.mode/d' /etc/perigee/{broker,nameserver}.conf
rm /etc/perigee/*-access.conf
apt-get install -y --reinstall ./newer.deb > /dev/null
journalctl --sync
expect "secured data is not opened without credentials" 'PG-2151' journalctl -u perigee-broker
echo 'perigee.security.mode = off' >> /etc/perigee/broker.conf
systemctl restart perigee-broker
expect "an upgrade issues no credentials, and locks out no client" 'demo.*exit 0$' perigee topics
systemctl disable --quiet --now perigee-nameserver
apt-get install -y --reinstall ./newer.deb > /dev/null
expect "a disabled service stays off" '^inactive' systemctl is-active perigee-nameserver

expect "a purge keeps the messages" 'messages in /var/lib/perigee.*exit 0$' apt-get purge -y perigee
expect "it stops the services" $'^inactive\ninactive' systemctl is-active "${units[@]}"
expect "it keeps the authority" $'^access\nexit 0$' ls -A /etc/perigee
expect "the package installs again" 'Perigee is running.*exit 0$' apt-get install -y ./perigee.deb
expect "former credentials still work" 'first.*exit 0$' as alice perigee sub demo --until end --credentials alice.pem
expect "demo runs for any user beside the service" 'exit 0$' as alice perigee demo
apt-get purge -y perigee > /dev/null
rm -r /etc/perigee
expect "it leaves no other files" $'^/var/lib/perigee\nexit 0$' find /etc /usr /var/lib -name '*perigee*' -prune

tar -C /opt -xf /root/perigee.tar.gz
expect "the tarball runs for any user" 'exit 0$' as alice /opt/perigee-*/bin/perigee demo
printf '%d checks passed\n' "$passed"
