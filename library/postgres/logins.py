"""Creates the application's database and login roles, sets their passwords, and then idles.

Usage: logins.py DATABASE ROLES_FILE

The variable with a role's name holds the path of the role's password. All objects belong to the role DATABASE_owner,
as which each login role acts, so that one login role can replace another.
"""
import os
import signal
import sys
from pathlib import Path

import psycopg2
from psycopg2.extensions import encrypt_password
from psycopg2.sql import SQL, Identifier

# Marks the roles that this program manages. Roles that an administrator has created are never disabled.
MARK = "Listed in the input logins"

database = sys.argv[1]
owner = f"{database}_owner"
roles = Path(sys.argv[2]).read_text().split()
reserved = {"postgres", "replicator", owner}.intersection(roles)
if reserved:
    sys.exit(f"The input logins has a reserved role name: {', '.join(sorted(reserved))}")

connection = psycopg2.connect(dbname="postgres")
connection.autocommit = True
cursor = connection.cursor()


def run(statement, *names, values=None):
    cursor.execute(SQL(statement).format(*map(Identifier, names)), values)


def column(query, *values):
    cursor.execute(query, values or None)
    return [row[0] for row in cursor]


existing = column("SELECT rolname FROM pg_roles")
if owner not in existing:
    run("CREATE ROLE {}", owner)
if database not in column("SELECT datname FROM pg_database"):
    run("CREATE DATABASE {} OWNER {}", database, owner)

run("BEGIN")
for role in roles:
    if role not in existing:
        run("CREATE ROLE {}", role)
    # The server receives only the hash, so that no log can contain the password.
    password = Path(os.environ[role]).read_text().rstrip("\n")
    run("ALTER ROLE {} LOGIN PASSWORD %s", role, values=[encrypt_password(password, role, connection, "scram-sha-256")])
    run("GRANT {} TO {}", owner, role)
    run("ALTER ROLE {} SET role = {}", role, owner)
    run("COMMENT ON ROLE {} IS %s", role, values=[MARK])
for role in column("SELECT rolname FROM pg_roles WHERE shobj_description(oid, 'pg_authid') = %s", MARK):
    if role not in roles:
        run("ALTER ROLE {} NOLOGIN PASSWORD NULL", role)
run("COMMIT")
connection.close()

print(f"These roles can log in: {', '.join(roles)}", flush=True)
Path("/tmp/done").touch()
signal.pause()
