/** Parses the JUnit report of `deno test`. */

export interface TestResult {
  readonly name: string;
  /** The module that registered the test, relative to the root. */
  readonly file: string;
  readonly seconds: number;
  readonly outcome: "passed" | "failed" | "skipped";
  /** The reason for a failure. */
  readonly message?: string;
}

/** Returns one result per test and step. A test that was cancelled has failed. */
export function parseJunit(xml: string): TestResult[] {
  const cases = xml.matchAll(/<testcase((?:\s+\w+="[^"]*")*)\s*(?:\/>|>(.*?)<\/testcase>)/gs);
  return [...cases].map(([, attributes, body = ""]): TestResult => {
    const test = {
      name: attribute(attributes, "name"),
      file: attribute(attributes, "classname").replace(/^\.\//, ""),
      seconds: Number(attribute(attributes, "time")),
    };
    if (body.includes("<skipped")) return { ...test, outcome: "skipped" };
    if (!/<(failure|error)\b/.test(body)) return { ...test, outcome: "passed" };
    const text = body.match(/>([^<]*)<\/failure>/)?.[1];
    const message = text === undefined ? attribute(body, "message") : unescapeXml(text);
    return { ...test, outcome: "failed", message };
  });
}

function attribute(attributes: string, name: string): string {
  return unescapeXml(attributes.match(new RegExp(`\\s${name}="([^"]*)"`))?.[1] ?? "");
}

function unescapeXml(xml: string): string {
  const signs: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', apos: "'" };
  return xml.replace(/&(lt|gt|quot|apos);/g, (_, name) => signs[name]).replaceAll("&amp;", "&");
}
