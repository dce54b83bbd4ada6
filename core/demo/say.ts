/** Prints an explanation of the next demo step, as a shell comment. */
export function say(text: string): void {
  console.log(`\n${text.split("\n").map((line) => `# ${line}`).join("\n")}`);
}
