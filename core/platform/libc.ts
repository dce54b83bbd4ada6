const functions = {
  open: { parameters: ["buffer", "i32"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
  execv: { parameters: ["buffer", "buffer"], result: "i32" },
  eventfd: { parameters: ["u32", "i32"], result: "i32" },
  ioctl: { parameters: ["i32", "usize", "buffer"], result: "i32" },
  read: { parameters: ["i32", "buffer", "usize"], result: "isize" },
  write: { parameters: ["i32", "buffer", "usize"], result: "isize" },
  tcgetattr: { parameters: ["i32", "buffer"], result: "i32" },
  tcsetattr: { parameters: ["i32", "i32", "buffer"], result: "i32" },
  cfmakeraw: { parameters: ["buffer"], result: "void" },
  syscall: { parameters: ["i64", "i64", "i64"], result: "i64" },
  malloc_trim: { parameters: ["usize"], result: "i32" },
  poll: { parameters: ["buffer", "usize", "i32"], result: "i32", nonblocking: true },
} as const;

/** The libc functions for which Deno has no API. `poll` blocks on a separate thread. */
export type Libc = Deno.DynamicLibrary<typeof functions>["symbols"];

let loaded: Libc | undefined;

/** Returns the libc bindings, loading them on first use. */
export function libc(): Libc {
  return loaded ??= Deno.dlopen("libc.so.6", functions).symbols;
}
