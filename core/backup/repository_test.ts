import { rejects } from "node:assert/strict";
import { RepositoryCommands } from "./repository.ts";

Deno.test("a failed backup names its source too, because the source's disk may be the cause", async () => {
  const result = { exit: 2, stdout: "", stderr: "tar: ./z.db: Cannot open: Input/output error" };
  const commands = new RepositoryCommands("/mnt/backup", {
    processes: { run: () => Promise.resolve(result) },
    ...{ env: {}, caches: "/cache", signal: new AbortController().signal },
  });
  const isAbout = (what) => ({ problem }) => problem.what === what;
  await rejects(
    commands.run(["tar"], { source: "/srv/dns" }),
    isAbout('Cannot back up "/srv/dns" to "/mnt/backup"'),
  );
  await rejects(commands.run(["tar"]), isAbout('Cannot use "/mnt/backup"'));
});
