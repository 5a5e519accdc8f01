"""Publish some prices, and receive those in dollars, through the Java client in this process."""

import argparse
import os
import shutil
import struct
import sys
from pathlib import Path
from typing import Any

import jpype

# Debian keeps this part of JPype where the module does not look.
JPYPE_JAR = "/usr/share/java/org.jpype.jar"
TOPIC = "python-prices"
PRICES = [("fx.EUR.USD", 108), ("fx.EUR.JPY", 16_300), ("fx.GBP.USD", 127)]
# The message Price of trading.xml: block length, template, schema and version; cents and instrument.
PRICE = struct.Struct("<4Hq8s")
PRICE_HEADER = (16, 1, 4711, 0)


def java(name: str) -> Any:
    return jpype.JClass(name)


def copy(message: Any, offset: int, length: int) -> bytes:
    """The message is valid only during its handler, so the handler copies what it needs."""
    target = jpype.JArray(jpype.JByte)(int(length))
    message.buffer().getBytes(offset, target)
    return bytes(target)


def publish(publisher: Any, key: str, cents: int) -> None:
    buffer = java("org.agrona.concurrent.UnsafeBuffer")
    keys = buffer(jpype.JArray(jpype.JByte)(key.encode()))
    body = buffer(jpype.JArray(jpype.JByte)(PRICE.pack(*PRICE_HEADER, cents, key[3:].encode())))
    message = java("io.perigee.client.OutgoingMessage")().keys(keys, 0, keys.capacity()).body(body, 0, body.capacity())
    while (result := publisher.offer(message)) < 0:
        if result not in (publisher.BACK_PRESSURED, publisher.NOT_CONNECTED):
            raise RuntimeError(f"offer returned {result}")
        publisher.poll()


def run(client: Any) -> None:
    timeout = java("java.time.Duration").ofSeconds(30)
    with client.admin() as admin:
        admin.createTopic(TOPIC, 1)
    prices: list[tuple[str, int]] = []

    def on_price(message: Any) -> None:
        key = copy(message, message.keysOffset(), message.keysLength()).decode()
        prices.append((key, PRICE.unpack(copy(message, message.bodyOffset(), message.bodyLength()))[4]))

    subscription = java("io.perigee.client.Subscription")().topic(TOPIC).keys("fx.*.USD").fromLatest()
    handler = jpype.JProxy("io.perigee.client.MessageHandler", dict={"onMessage": on_price})
    idle = client.context().idleStrategy().get()
    with client.addSubscriber(subscription) as subscriber, client.addIdempotentPublisher(TOPIC, "", 0) as publisher:
        subscriber.awaitConnected(timeout)
        publisher.awaitConnected(timeout)
        for key, cents in PRICES:
            publish(publisher, key, cents)
        if not publisher.awaitAnswers(timeout):
            raise RuntimeError(f"the prices are not stored: {publisher.fault()}")
        while len(prices) < sum(key.endswith(".USD") for key, _ in PRICES):
            idle.idle(subscriber.poll(handler, 64))

    for key, cents in prices:
        print(key, cents)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("classpath", help="the jars of the client, such as 'lib/*'")
    jars = parser.parse_args().classpath.split(os.pathsep)
    # JPype would take Debian's default Java, which can be older than the one on the PATH.
    os.environ.setdefault("JAVA_HOME", str(Path(shutil.which("java") or "/usr/bin/java").resolve().parents[1]))
    jpype.startJVM("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "--enable-native-access=ALL-UNNAMED",
                   classpath=[*jars, JPYPE_JAR], convertStrings=True)
    context = java("io.perigee.client.ClientContext")().nameServers(os.environ.get("NAMESRV_ADDR", "127.0.0.1:9876"))
    try:
        with java("io.perigee.client.PerigeeClient").connect(context) as client:
            run(client)
    except java("io.perigee.client.PerigeeException") as failure:
        sys.exit(failure.describe())


if __name__ == "__main__":
    main()
