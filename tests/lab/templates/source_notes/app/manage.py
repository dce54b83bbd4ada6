"""The migration, the worker and the report of the application."""

import sys

import notes

if sys.argv[1] == "migrate":
    notes.query("create table if not exists notes(id serial, body text, done int default 0)")
    print("migrated to", notes.VERSION)
elif sys.argv[1] == "worker":
    while True:
        if job := notes.queue().blpop("todo", 2):
            notes.query("update notes set done = 1 where id = %s", int(job[1]))
else:
    print("report", notes.VERSION, *notes.query("select count(*) from notes"))
