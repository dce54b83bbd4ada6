/** Tests Folder artifacts on a real file system: the selection of files, their chunks, and the unpacked copy. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createCipheriv } from "node:crypto";
import { unpackFolder } from "../../core/agent/engine/execute/unpack_folder.ts";
import { type FolderEntry, folderLimits, ProblemError } from "../../core/base/mod.ts";
import type { CliEnvironment } from "../../core/cli/mod.ts";
import { ChunkCache } from "../../core/cli/folders/chunk_cache.ts";
import { type ChunkedFolder, chunkFolder } from "../../core/cli/folders/chunk_folder.ts";
import { eventually } from "../support/eventually.ts";
import { listFolder, type Selection } from "../../core/cli/folders/list_folder.ts";
import { LocalFiles } from "../../core/platform/mod.ts";
import { userFiles } from "../../core/platform/terminal/mod.ts";
import type { Command } from "../../core/ports/mod.ts";

const encode = (text: string) => new TextEncoder().encode(text);

/** Returns incompressible bytes that are the same in each run. */
function noise(sizeBytes: number): Uint8Array {
  const zeros = new Uint8Array(16);
  return createCipheriv("aes-128-ctr", zeros, zeros).update(new Uint8Array(sizeBytes));
}

/** Runs a test in a directory that a shell script has filled. */
async function inDirectory(script: string, test: (root: string) => Promise<void>): Promise<void> {
  const root = await Deno.makeTempDir();
  try {
    ok((await new Deno.Command("sh", { args: ["-ec", script], cwd: root }).output()).success);
    await test(root);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
}

async function list(folder: string, files: object = userFiles) {
  let stderr = "";
  const env = { files, stderr: { write: (text: string) => void (stderr += text) } };
  const entries = await listFolder(env as unknown as CliEnvironment, folder);
  return { entries, paths: entries.map(([, path]) => path), stderr };
}

function because(pattern: RegExp): (error: unknown) => boolean {
  return (error) => {
    ok(error instanceof ProblemError, String(error));
    match(Object.values(error.problem).join("\n"), pattern);
    return true;
  };
}

/** `sync` is left out, because it waits for all writes of the machine. */
const processes = {
  async run({ argv: [program, ...args] }: Command) {
    const { code = 0 } = program === "sync"
      ? {}
      : await new Deno.Command(program, { args }).output();
    return { exit: code, stdout: "", stderr: "", truncated: false };
  },
};

async function* streamOf({ digest, chunks }: ChunkedFolder): AsyncGenerator<Uint8Array> {
  const listOf = async (digest: string) =>
    new TextDecoder().decode(await chunks.get(digest)!.read()).split("\n").slice(0, -1);
  for (const list of await listOf(digest)) {
    for (const each of await listOf(list)) yield await chunks.get(each)!.read();
  }
}

Deno.test("a folder keeps its contents, executable bits, empty directories and inner links", async () => {
  const script =
    `mkdir -p in/empty in/bin; cd in; : > nothing; echo run > bin/run; chmod 700 bin/run
    echo x > 'ä "b"
c'; ln -s bin/run start; ln -s ../empty bin/-up; ln -s gone dangling`;
  await inDirectory(script, async (root) => {
    const large = noise(5_000_000);
    await Deno.writeFile(`${root}/in/large`, large);
    const { entries } = await list(`${root}/in`);
    const read = (path: string, offset: number, length: number) =>
      userFiles.readPart(`${root}/in/${path}`, offset, length);
    const folder = await chunkFolder("in", entries, read);
    ok(folder.chunks.values().every(({ sizeBytes }) => sizeBytes <= folderLimits.chunkBytesMax));
    await unpackFolder({ files: new LocalFiles(), processes }, streamOf(folder), `${root}/out`);
    deepEqual((await list(`${root}/out`)).entries, entries);
    deepEqual(entries.map(([kind]) => kind), [
      ...["directory", "link", "executable", "link", "directory", "file", "file", "link", "file"],
    ]);
    equal(Buffer.compare(await Deno.readFile(`${root}/out/large`), large), 0);
    equal(await Deno.readTextFile(`${root}/out/start`), "run\n");

    await Deno.writeTextFile(`${root}/in/bin/run`, "ran\n");
    await rejects(Array.fromAsync(streamOf(folder)), because(/changed meanwhile/));
  });
});

Deno.test("a one-line change of 80 MB yields less than 1 MB of new chunks", async () => {
  const data = noise(80_000_000);
  const small = Array.from(
    { length: 4_000 },
    (_, at) => [`f${at}`, data.subarray(at * 20_000, (at + 1) * 20_000)] as const,
  );
  const chunked = (files: ReadonlyMap<string, Uint8Array>) =>
    chunkFolder(
      "test",
      [...files].map(([path, { length }]): FolderEntry => ["file", path, length]),
      (path, offset, length) => Promise.resolve(files.get(path)!.subarray(offset, offset + length)),
    );
  for (const files of [new Map([["f2000", data]]), new Map(small)]) {
    const before = await chunked(files);
    const old = files.get("f2000")!;
    const parts = [
      old.subarray(0, old.length / 2),
      encode("a line\n"),
      old.subarray(old.length / 2),
    ];
    const after = await chunked(files.set("f2000", Buffer.concat(parts)));
    const added = after.chunks.entries().filter(([digest]) => !before.chunks.has(digest))
      .reduce((sum, [, { sizeBytes }]) => sum + sizeBytes, 0);
    ok(added > 0 && added < 1_000_000, `${added} bytes`);
  }
});

Deno.test(".containerignore takes precedence, and an ignored directory is not read", async () => {
  const script = `mkdir -p skip lib/sub; touch a b skip/x lib/x lib/sub/keep; mkfifo skip/pipe
    echo a > .dockerignore; printf '\\357\\273\\277b\\r\\nskip\\r\\nlib\\r\\n!lib/sub/keep\\r\\n.*' > .containerignore`;
  await inDirectory(script, async (root) => {
    const entries = (path: string) => {
      ok(!path.endsWith("/skip"));
      return userFiles.entries(path);
    };
    const { paths } = await list(root, { ...userFiles, entries });
    deepEqual(paths, ["a", "lib", "lib/sub", "lib/sub/keep"]);
  });
});

Deno.test("env files are left out with a warning, unless an exception names them", async () => {
  const script = `mkdir src; touch .env .env.example .env.public src/db.env quiet.env
    printf '.dockerignore\\n!src\\n!.env.public\\nquiet.env' > .dockerignore`;
  await inDirectory(script, async (root) => {
    const { paths, stderr } = await list(root);
    deepEqual(paths, [".env.example", ".env.public", "src"]);
    match(stderr, /not uploaded: \S+\/\.env, \S+\/src\/db\.env\n/);
  });
});

Deno.test("Git's data is left out, unless an exception names it or the folder is a build context", async () => {
  const script = "mkdir .git lib; touch .git/HEAD .git/config .gitignore lib/.git";
  const cases: readonly (readonly [string[], string[]])[] = [
    [[], [".gitignore", "lib"]],
    [["*", "!lib"], ["lib"]],
    [["!.git", "**/config"], [".git", ".git/HEAD", ".gitignore", "lib"]],
    [["!.git/HEAD"], [".git", ".git/HEAD", ".gitignore", "lib"]],
  ];
  await inDirectory(script, async (root) => {
    const env = { files: userFiles } as CliEnvironment;
    const paths = async (selection: Selection): Promise<string[]> =>
      (await listFolder(env, root, selection)).map(([, path]) => path);
    for (const [patterns, expected] of cases) deepEqual(await paths({ patterns }), expected);
    deepEqual(
      await paths({ ignoredBuildFiles: [] }),
      [".git", ".git/HEAD", ".git/config", ".gitignore", "lib", "lib/.git"],
    );
  });
});

Deno.test("links that lead out, special files and a UTF-16 ignore file are refused", async () => {
  const cases: [string, RegExp][] = [
    ["ln -s /etc/hostname a", /link "a" to "\/etc\/hostname"/],
    ["mkdir d; ln -s ../../x d/a", /link "d\/a"/],
    ["mkdir d; ln -s .. d/up; ln -s d/up/.. out", /link "out"/],
    ["ln -s a a", /link "a"/],
    ["mkfifo p q", /cannot be uploaded: p, q/],
    ["printf '\\377\\376a\\0' > .dockerignore", /not UTF-8/],
  ];
  for (const [script, pattern] of cases) {
    await inDirectory(script, (root) => rejects(list(root), because(pattern)));
  }
});

Deno.test("a folder above the limits is refused with its largest directories", async () => {
  const filesOf = (count: number, sizeBytes: number) =>
    Array.from({ length: count }, (_, at) => ({ name: `f${at}`, kind: "file", sizeBytes }));
  const refused = (count: number, sizeBytes: number) => {
    const top = [".idea", "node_modules"].map((name) => ({ name, kind: "directory" }));
    const entries = (path: string) =>
      Promise.resolve(path === "app/" ? top : filesOf(path === "app/.idea" ? 2 : count, sizeBytes));
    return list("app", { stat: () => Promise.resolve(undefined), entries });
  };
  await rejects(
    refused(100_000, 1),
    because(/node_modules \(99998 files\), \.idea.*app\/\.dockerignore/s),
  );
  await rejects(refused(20, 1e9), because(/node_modules \(16 GB\), \.idea \(2(\.0)? GB\)/));
});

Deno.test("unpacking refuses entries that are not inside the new directory", async () => {
  const streams = [
    '["file","../x",0]\n',
    '["link","a","."]\n["file","a/x",0]\n',
    '["link","a","x"]\n["file","a",0]\n',
    '["link","a",".."]\n',
    '["file","a",5]\nabc',
    '["device","a",0]\n',
  ];
  await inDirectory("", async (root) => {
    for (const [index, text] of streams.entries()) {
      const chunks = ReadableStream.from([encode(text)]).values();
      const unpacking = unpackFolder(
        { files: new LocalFiles(), processes },
        chunks,
        `${root}/${index}`,
      );
      await rejects(unpacking, because(/STATE_PACKAGE_DAMAGED/), text);
    }
    deepEqual(await userFiles.list(root), streams.map((_, index) => String(index)));
  });
});

Deno.test("the chunk cache skips unchanged files, and never changes a folder's digest", async () => {
  const files = new Map([["large", noise(10_000_000)], ["small", encode("one")]]);
  let stored = "";
  const cache = {
    read: () => Promise.resolve(stored),
    write: (_: string, text: string) => Promise.resolve(void (stored = text)),
  };
  const filesRead = async (stamps: Record<string, string>) => {
    const read = new Set<string>();
    const entries = [...files].map(([path, { length }]): FolderEntry => ["file", path, length]);
    const readPart = (path: string, offset: number, length: number) => {
      read.add(path);
      return Promise.resolve(files.get(path)!.subarray(offset, offset + length));
    };
    const chunks = await ChunkCache.open({ cache }, "/shop");
    for (const entry of Object.entries(stamps)) chunks.stamps.set(...entry);
    const folder = await chunkFolder("shop", entries, readPart, chunks);
    await chunks.save();
    const paths = [...read];
    equal(folder.digest, (await chunkFolder("shop", entries, readPart)).digest);
    await Array.fromAsync(streamOf(folder));
    return paths;
  };
  deepEqual(await filesRead({ large: "1", small: "1" }), ["large", "small"]);
  // A second edit within one tick of a file server's clock keeps the stamp.
  files.set("small", encode("six"));
  deepEqual(await filesRead({ large: "1", small: "1" }), ["large", "small"]);
  deepEqual(await filesRead({ large: "1", small: "1" }), ["small"]);
  deepEqual(await filesRead({ large: "1", small: "1" }), []);
  files.set("small", encode("two"));
  deepEqual(await filesRead({ large: "1", small: "2" }), ["small"]);
  deepEqual(await filesRead({ large: "1" }), ["small"]);
  deepEqual(await filesRead({ large: "1" }), ["small"]);
  stored = stored.slice(0, -1);
  deepEqual(await filesRead({ large: "1" }), ["large", "small"]);
});

Deno.test("a file's stamp changes even if its size and modification time are restored", async () => {
  await inDirectory("echo one > file; touch -d @1000 file", async (root) => {
    const stamp = async () => (await userFiles.entries(root))[0].stamp;
    await eventually(async () => await stamp() !== undefined);
    const before = await stamp();
    await Deno.writeTextFile(`${root}/file`, "two\n");
    await Deno.utime(`${root}/file`, 1_000, 1_000);
    await eventually(async () => await stamp() !== undefined);
    ok(await stamp() !== before);
  });
});

Deno.test("copies of env files are uploaded with a warning, until the ignore file names them", async () => {
  await inDirectory(
    "touch .envrc .env~ .env-old .env-example .env_kept; echo '!.env_kept' > .dockerignore",
    async (root) => {
      const { stderr } = await list(root);
      match(stderr.replaceAll(`${root}/`, ""), /clear text: .env-old, .envrc, .env~\n/);
    },
  );
});
