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
