// The baseline of an idle agent: the runtime's modules that an agent needs, and a thread that replaces a file every two seconds.
if ("postMessage" in self) {
  self.onmessage = ({ data: path }) => {
    Deno.writeTextFileSync(`${path}.tmp`, String(performance.now()));
    Deno.renameSync(`${path}.tmp`, path);
    self.postMessage(true);
  };
} else {
  for (const name of ["crypto", "fs/promises", "https"]) await import(`node:${name}`);
  const [directory] = Deno.args;
  const worker = new Worker(import.meta.url, { type: "module" });
  Deno.serve({ path: `${directory}/floor.sock`, onListen() {} }, () => new Response());
  setInterval(() => worker.postMessage(`${directory}/heartbeat`), 2_000);
  // Exit with the benchmark.
  await Deno.stdin.read(new Uint8Array(1));
  Deno.exit();
}
