# scripts/package
# docker build -t perigee -f dist/src/container/Dockerfile dist/target/packages
# docker run --shm-size 512m -v perigee:/var/lib/perigee perigee
#
# Without --shm-size a container has 64 MiB of /dev/shm, which is enough for a broker with three client processes.
ARG BASE=debian:trixie-slim
FROM ${BASE}

# The id is fixed, because volumes outlive the image.
RUN groupadd --gid 10911 perigee && \
    useradd --uid 10911 --gid perigee --home-dir /var/lib/perigee --shell /usr/sbin/nologin perigee
COPY perigee_*.deb /tmp/perigee.deb
RUN apt-get update && \
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /tmp/perigee.deb && \
    rm -rf /tmp/perigee.deb /var/lib/apt/lists/*

USER 10911:10911
WORKDIR /var/lib/perigee
VOLUME /var/lib/perigee
ENTRYPOINT ["perigee"]
# NameServer and broker in one process, on loopback. docs/containers.md shows how other containers reach them.
CMD ["dev", "--data", "/var/lib/perigee/broker"]
