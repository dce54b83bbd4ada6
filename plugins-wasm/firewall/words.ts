/** Returns the words that are not in `others`, in their original order. */
export function without(words: string[], others: string[]): string[] {
  const left: string[] = [];
  for (let i = 0; i < words.length; i++) if (!others.includes(words[i])) left.push(words[i]);
  return left;
}
