/**
 * Processes a service of 10,000 node templates once, and prints the peak resident memory in MB (Linux only). The
 * argument `named` compiles nodes with explicit targets; `open` validates nodes that take any target with free
 * capacity.
 */
import { compile, validate } from "../../../core/tosca/mod.ts";
import { openService, writtenService } from "../tosca_reading.ts";

const isOpen = Deno.args[0] === "open";
const files = isOpen ? openService(10_000) : writtenService(10_000);
const read = isOpen ? validate : compile;
const { value, problems } = await read({ files, entry: "main.yaml", profiles: [] });
if (!value || problems.length > 0) throw new Error(problems[0].what);
const status = await Deno.readTextFile("/proc/self/status");
console.log(Number(status.match(/VmHWM:\s+(\d+)/)![1]) / 1_000);
