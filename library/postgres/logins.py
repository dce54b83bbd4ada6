"""Creates the databases and login roles, and sets their passwords: at each start, and after each restore.

The variable with a role's name holds the path of its password for the input logins, and the password itself for the
input databases. The roles in logins act as DATABASE_owner, so that one of them can replace another.
"""

import os
import time
from contextlib import closing
from pathlib import Path
from typing import Any

import psycopg2
from common import MARK, Failure, Json, config, log, run_main
from psycopg2.extensions import encrypt_password
from psycopg2.sql import SQL, Identifier


def apply(cursor: Any, inputs: Json, passwords: dict[str, str]) -> None:
    def run(statement: str, *names: str, values: list[str] | None = None) -> None:
        cursor.execute(SQL(statement).format(*map(Identifier, names)), values)

    def column(query: str, *values: str) -> list[str]:
        cursor.execute(query, values or None)
        return [row[0] for row in cursor]

    owner = f"{inputs['database']}_owner"
    managed = column("SELECT rolname FROM pg_roles WHERE shobj_description(oid, 'pg_authid') = %s", MARK)
    for role in {owner, *passwords} - set(column("SELECT rolname FROM pg_roles")):
        run("CREATE ROLE {}", role)
    missing = {inputs["database"], *inputs["databases"]} - set(column("SELECT datname FROM pg_database"))
    for name in missing:
        run("CREATE DATABASE {} OWNER {} TEMPLATE template0", name, name if name in inputs["databases"] else owner)

    run("BEGIN")
    for name in column("SELECT datname FROM pg_database WHERE datacl IS NULL"):
        if name in inputs["databases"]:
            run("REVOKE ALL ON DATABASE {} FROM PUBLIC", name)
            run("GRANT ALL ON DATABASE {} TO {}", name, name)
    for role, password in passwords.items():
        # The server receives only the hash, so that no log can contain the password.
        run(
            "ALTER ROLE {} LOGIN PASSWORD %s",
            role,
            values=[encrypt_password(password.rstrip("\n"), role, cursor, "scram-sha-256")],
        )
        run("COMMENT ON ROLE {} IS %s", role, values=[MARK])
    for role in inputs["logins"]:
        run("GRANT {} TO {}", owner, role)
        run("ALTER ROLE {} SET role = {}", role, owner)
    for role in set(managed) - passwords.keys():
        run("ALTER ROLE {} NOLOGIN PASSWORD NULL", role)
    run("COMMIT")
    log(f"These roles can log in: {', '.join(passwords)}")


def main() -> None:
    inputs = config()
    reserved = {"postgres", "replicator", f"{inputs['database']}_owner"}
    if names := reserved & inputs["logins"].keys():
        raise Failure(f"The input logins has a reserved role name: {', '.join(sorted(names))}")
    if (
        names := {*reserved, *inputs["logins"], inputs["database"], "template0", "template1"}
        & inputs["databases"].keys()
    ):
        raise Failure(f"The input databases has a name that is reserved or in use: {', '.join(sorted(names))}")
    if any(name.endswith(("_dropped", "_replaced", "_restored")) for name in inputs["databases"]):
        raise Failure(
            "A name in the input databases may not end in _dropped, _replaced or _restored, which restores use"
        )
    passwords = {role: Path(os.environ[role]).read_text() for role in inputs["logins"]}
    passwords |= {role: os.environ[role] for role in inputs["databases"]}
    applied = None
    while True:
        try:
            with closing(psycopg2.connect(dbname="postgres")) as connection:
                connection.autocommit = True
                cursor = connection.cursor()
                cursor.execute("SELECT current_setting('khutulun.epoch', true)")
                if (epoch := cursor.fetchone()) != applied:
                    apply(cursor, inputs, passwords)
                    applied = epoch
                    Path("/tmp/done").touch()
        except psycopg2.OperationalError as error:
            if applied is None:
                log(f"Waiting for the primary: {str(error).splitlines()[0]}")
        except psycopg2.Error as error:
            raise Failure(f"Cannot set up the roles: {error}") from None
        time.sleep(10)


run_main(main)
