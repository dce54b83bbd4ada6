/** Exit codes. Scripts rely on them, so they must not change. */
export const exitCodes = {
  ok: 0,
  failed: 1,
  usage: 2,
  input: 3,
  notFound: 4,
  conflict: 5,
  unreachable: 6,
  timeout: 7,
  notMember: 8,
  interrupted: 130,
  brokenPipe: 141,
} as const;

/** The descriptions that `khutulun help exit-codes` prints. */
export const exitCodeMeanings: readonly (readonly [number, string])[] = [
  [exitCodes.ok, "Done, or no changes needed"],
  [exitCodes.failed, "The command failed: the problem names the host and the reason"],
  [exitCodes.usage, "Invalid command line"],
  [exitCodes.input, "Invalid template, input or file; nothing was changed"],
  [exitCodes.notFound, "Service, instance, host or package not found"],
  [
    exitCodes.conflict,
    "Conflict: changed meanwhile, or in use (a stale plan, a held claim, a second agent)",
  ],
  [exitCodes.unreachable, "The agent is not running, or this user has no access to it"],
  [exitCodes.timeout, "Not complete within --timeout; the work continues in the agent"],
  [
    exitCodes.notMember,
    "The host is in no cluster, or has left it: its agent stops until the host joins",
  ],
  [exitCodes.interrupted, "Interrupted by Ctrl-C; the work continues in the agent"],
  [exitCodes.brokenPipe, "The program that read the output has ended"],
];
