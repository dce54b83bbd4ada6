/** Says what comes next, as a comment in the session. */
export function say(text: string): void {
  console.log(`\n${text.split("\n").map((line) => `# ${line}`).join("\n")}`);
}
