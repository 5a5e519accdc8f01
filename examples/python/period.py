"""Load a period of SBE messages into pandas, in the order of their store times."""

import argparse
import json
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import pandas


def flatten(values: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    """Give the members of nested objects names such as fields.price.mantissa."""
    for name, value in values.items():
        if isinstance(value, dict):
            yield from flatten(value, f"{prefix}{name}.")
        else:
            yield prefix + name, value


def column(values: list[Any]) -> Any:
    """Templates have different fields. As floats, the columns with missing values would round their 64-bit integers."""
    present = [value for value in values if value is not None]
    if present and all(type(value) is int for value in present):
        return pandas.array(values, dtype="UInt64" if max(present) >= 2**63 else "Int64")
    return values


def load(topics: str, start: str, end: str, schema: str, perigee: str = "perigee",
         broker: str = "") -> pandas.DataFrame:
    """Return a row for each message, indexed by its store time. A period that is not complete raises an error."""
    command = [perigee, "sub", topics, f"--from={start}", f"--until={end}", "--schema", schema]
    # One topic is read at all its brokers. Several topics need the order of one broker's log.
    command += ["--log-order"] if "," in topics else []
    command += ["--broker", broker] if broker else []
    lines = subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout.splitlines()
    rows = [dict(flatten(json.loads(line))) for line in lines]
    times = pandas.to_datetime([row["storeTimestampNs"] for row in rows], unit="ns", utc=True)
    names = dict.fromkeys(["topic", "key", "template", *(name for row in rows for name in row)])
    columns = {name: column([row.get(name) for row in rows]) for name in names}

    return pandas.DataFrame(columns, index=times.rename("time")).sort_index(kind="stable")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("topics", help="such as prices,orders")
    parser.add_argument("start", help="a time such as 09:30, or earliest")
    parser.add_argument("end", help="a time such as 09:31, or end")
    parser.add_argument("schema", help="the XML file of the messages")
    parser.add_argument("--perigee", default="perigee", help="the command, if it is not on the PATH")
    parser.add_argument("--broker", default="", help="the broker of several topics, if they are at more than one")
    options = parser.parse_args()
    try:
        frame = load(options.topics, options.start, options.end, options.schema, options.perigee, options.broker)
    except subprocess.CalledProcessError as failure:
        sys.exit(failure.returncode)
    except FileNotFoundError:
        sys.exit(f"The command '{options.perigee}' is missing. Name it with --perigee.")
    print(frame.filter(regex=r"^(key|template|fields\..*)$").to_string(max_rows=60))


if __name__ == "__main__":
    main()
