"""Inserts rows, and appends the id of each acknowledged row to FILE. The id is the time in nanoseconds.

Usage: writer.py FILE
"""
import contextlib
import sys
import time

import psycopg2

with open(sys.argv[1], "a", buffering=1) as acknowledged:
    while True:
        try:
            with contextlib.closing(psycopg2.connect("")) as connection:
                row = time.time_ns()
                connection.cursor().execute("CREATE TABLE IF NOT EXISTS rows (id bigint); INSERT INTO rows VALUES (%s)", [row])
                connection.commit()
            print(row, file=acknowledged)
        except psycopg2.Error as error:
            print("failed:", " ".join(str(error).split()), flush=True)
        time.sleep(0.5)
