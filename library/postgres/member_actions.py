"""The actions of member_api.py."""

import json
import shutil
import threading
from contextlib import suppress
from typing import Any

import archive
import archiver
import catch_up
import epochs
import private_server
import restoring
from common import Failure, Json, config, read_json, wait_until
from local import DATA, ROOT, SHARED_CONFIG, etcd, etcd_value, has_data, is_full, patroni, sql, version_of
from patroni_process import Patroni, managed_parameters

# A replica refuses to start if one of these is lower than on the primary.
AT_LEAST_PRIMARY = [
    "max_connections",
    "max_locks_per_transaction",
    "max_prepared_transactions",
    "max_wal_senders",
    "max_worker_processes",
]
STATUS_QUERY = """SELECT json_build_object(
  'is_primary', NOT pg_is_in_recovery(),
  'is_streaming', EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'),
  'last_commit', extract(epoch FROM pg_last_xact_replay_timestamp()),
  'connections', (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'),
  'max_connections', current_setting('max_connections')::int,
  'replicas', (
    SELECT coalesce(json_object_agg(application_name, json_build_object('is_sync', sync_state = 'sync', 'lag', coalesce(position - replay_lsn, 0))), '{}')
    FROM pg_stat_replication WHERE state = 'streaming' AND application_name ~ '^db-[0-9]+$'),
  'slots', (SELECT coalesce(json_object_agg(slot_name, coalesce(position - restart_lsn, 0)), '{}') FROM pg_replication_slots))
FROM (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS position) AS wal"""


class Actions:
    def __init__(self, server: Patroni) -> None:
        self._server = server
        self._restoring = threading.Lock()
        self._testing = threading.Lock()

    def do_epoch(self) -> Json:
        return {"epoch": epochs.current(), "is_confirmed": epochs.confirmed.is_set()}

    def do_status(self) -> Json:
        shared = read_json(DATA / SHARED_CONFIG)
        status = {
            "epoch": epochs.of_data(),
            "version": has_data() and version_of(DATA),
            "is_full": is_full(),
            "is_paused": shared.get("pause", False),
            "is_alone": shared.get("is_alone", False),
            "parameters": managed_parameters(),
            "origin": read_json(DATA / archive.HISTORY).get("origin"),
            "archive_inputs": archive.configured,
            "has_replaced": bool(epochs.replaced()),
        }
        with suppress(Failure):
            status |= sql(STATUS_QUERY)[0][0]
            if status["is_primary"] and archive.is_enabled():
                status["archive"] = archiver.status()
        with suppress(Failure):
            status["etcd_bytes"] = int(etcd("maintenance/status", {})["dbSize"])
        return status

    def do_patroni(self, request: str, body: object = None) -> Any:
        return patroni(request, body, None)

    def do_settings(self) -> Json:
        """Returns the value and the context of each setting that neither ALTER SYSTEM nor this session overrides."""
        query = """SELECT name, ARRAY[reset_val, context] FROM pg_settings
          WHERE source NOT IN ('client', 'database', 'user', 'database user') AND coalesce(sourcefile, '') !~ 'auto.conf$'"""
        return dict(sql(query))

    def do_check_parameters(self, parameters: Json) -> Json:
        with self._testing:
            return private_server.check_parameters(version_of(DATA), parameters)

    def do_try_parameters(self, parameters: Json) -> None:
        """Starts this replica once with the parameters. They are not stored, so even a power cut undoes the attempt."""
        for name in parameters.keys() & AT_LEAST_PRIMARY:
            parameters[name] = max(int(parameters[name]), int(self.do_settings().get(name, [0])[0]))
        with self._server.lock:
            if not (DATA / "standby.signal").exists():
                raise Failure(f"{config()['instance']} has just become the primary")
            self._server.stop()
            try:
                with private_server.started(DATA, parameters):
                    pass
            except Failure as error:
                raise Failure(f"{config()['instance']} does not start with the input parameters: {error}") from None

    def do_back_up(self, only_first: bool = False) -> str:
        label = archive.back_up(only_first=only_first)
        archiver.flush()
        archiver.verify()
        return label

    def do_flush(self) -> None:
        archiver.flush()

    def do_removed_segments(self, epoch: str, first: str) -> Json:
        return catch_up.removed_segments(epoch, first)

    def do_choose(self, to: str) -> Json:
        return restoring.choose(to)

    def do_require_space(self, size: int) -> None:
        restoring.require_space(size)

    def do_trial(self) -> str:
        with self._restoring:
            result = restoring.restore(ROOT / "trial", "latest")
            shutil.rmtree(ROOT / "trial")
            return result

    def do_restore(self, request: str, to: str) -> str:
        with self._restoring:
            if epochs.current()["request"] != request:
                self._begin(request, restoring.restore(epochs.RESTORED, to), {}, is_recovery=False)
            return str(epochs.current()["id"])

    def do_was_synchronous(self) -> bool:
        """Whether each commit had to reach this member, when it last heard from the others."""
        with suppress(Failure, ValueError):
            state = json.loads(etcd_value(f"{epochs.key_prefix()}{config()['service']}/sync", may_be_stale=True))
            return config()["instance"] in [state.get("leader"), state.get("sync_standby")]
        return False

    def do_recover(self, request: str) -> str:
        with self._restoring:
            if epochs.current()["request"] != request:
                changes = {"is_alone": True, "synchronous_mode_strict": False}
                self._begin(request, f"Recovered from {config()['instance']}", changes, is_recovery=True)
            return str(epochs.current()["id"])

    def do_discard(self) -> None:
        for each in epochs.replaced():
            shutil.rmtree(each)

    def _begin(self, request: str, origin: str, changes: Json, *, is_recovery: bool) -> None:
        files: dict[str, Json] = {
            archive.HISTORY: {"stanzas": [*archive.stanzas(), archive.new_stanza()], "origin": origin},
            SHARED_CONFIG: {**read_json(DATA / SHARED_CONFIG), "pause": False, **changes},
        }
        name = epochs.begin(request, files, is_recovery=is_recovery)
        wait_until(lambda: epochs.of_data() >= name, 3600, "PostgreSQL does not stop")
