"""Load a period of SBE messages into pandas, in the order of the broker's log."""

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


def load(topics: str, start: str, end: str, schema: str, perigee: str = "perigee") -> pandas.DataFrame:
    """Return a row for each message, indexed by its store time. A period that is not complete raises an error."""
    command = [perigee, "sub", topics, "--log-order", f"--from={start}", f"--until={end}", "--schema", schema]
    lines = subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout.splitlines()
    rows = [dict(flatten(json.loads(line))) for line in lines]
    times = pandas.to_datetime([row["storeTimestampNs"] for row in rows], unit="ns", utc=True)

    # Templates have different fields. As floats, the columns with missing values would round their 64-bit integers.
    return pandas.DataFrame(rows, index=times.rename("time"), dtype=object).convert_dtypes()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("topics", help="such as prices,orders")
    parser.add_argument("start", help="a time such as 09:30, or earliest")
    parser.add_argument("end", help="a time such as 09:31, or end")
    parser.add_argument("schema", help="the XML file of the messages")
    parser.add_argument("--perigee", default="perigee", help="the command, if it is not on the PATH")
    options = parser.parse_args()
    try:
        frame = load(options.topics, options.start, options.end, options.schema, options.perigee)
    except subprocess.CalledProcessError as failure:
        sys.exit(failure.returncode)
    except FileNotFoundError:
        sys.exit(f"The command '{options.perigee}' is missing. Name it with --perigee.")
    print(frame.filter(regex=r"^(key|template|fields\..*)$").to_string(max_rows=60))


if __name__ == "__main__":
    main()
