/**
 * Returns the path inside a package at which a file downloaded from a URL is stored:
 * `fetched/https/example.org/types.yaml`.
 */
export function fetchedPath(url: string): string {
  const parts = /^(https?):\/\/([^?#]*)(.*)$/i.exec(url);
  if (!parts) return url;
  const [, scheme, path, rest] = parts;
  const segments = `${path}${rest}`.split("/").filter((each) =>
    each !== "" && !/^\.\.?$/.test(each)
  );
  return ["fetched", scheme.toLowerCase(), ...segments.map(encodeURIComponent)].join("/");
}

/**
 * The file of a package that lists, one per line, the files that only their owner could read at the source. It is an ordinary file so
 * that agents of earlier versions accept the package and compute the same digest.
 */
export const privateFilesName = ".khutulun-private";

/** Whether a file's name suggests variables with passwords, which a package would store in clear text. */
export function isEnvFile(path: string): boolean {
  return /(^|\/)\.env(\.(?!example|sample|dist)[^/]*)?$|\.env$/.test(path);
}
