import type { KeyImport, KeyImports } from "./service_import.ts";
import { ignore, itemsOf } from "./tree.ts";

const ignored: KeyImport = (_, value) => ignore(value);

function note(kind: "differs" | "lost", what: string, fix?: string): KeyImport {
  return (service, value) => {
    if (itemsOf(value).length > 0) service.addNote(kind, value, what, { fix });
  };
}

function windowsOnly(key: string): KeyImport {
  return note("differs", `${key} is ignored, because it applies only to Windows containers`);
}

/** The keys of a service that add nothing to the template. */
export const minorKeys: KeyImports = {
  // These keys affect only Docker's command line: `up` in the foreground, and `watch`.
  attach: ignored,
  develop: ignored,
  // Containers on the same network can reach every port anyway.
  expose: ignored,
  // The loader has merged these files into `environment` and `labels`.
  env_file: ignored,
  label_file: ignored,
  logging: note("differs", "logs go to the host's journal, regardless of the logging settings"),
  domainname: note("differs", "domainname is not set", 'Write the full name in "hostname"'),
  pull_refresh_after: note(
    "differs",
    "pull_refresh_after is ignored: images are not pulled periodically",
  ),
  cpu_count: windowsOnly("cpu_count"),
  cpu_percent: windowsOnly("cpu_percent"),
  credential_spec: windowsOnly("credential_spec"),
  isolation: windowsOnly("isolation"),
  pre_start: note(
    "lost",
    "pre_start hooks are not run",
    "Use a service that others wait for with service_completed_successfully",
  ),
  post_start: note("lost", "post_start hooks are not run", "Run the commands in the entrypoint"),
  pre_stop: note(
    "lost",
    "pre_stop hooks are not run",
    "Run the commands in a signal handler of the entrypoint",
  ),
  provider: note("lost", "provider services are not supported"),
  models: note("lost", "models are not supported"),
};
