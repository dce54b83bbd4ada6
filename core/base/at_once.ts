/** Like `Promise.all(values.map(work))`, but with a concurrency limit. The results keep the order of `values`. */
export async function mapAtOnce<T, U>(
  values: readonly T[],
  atOnceMax: number,
  work: (value: T) => Promise<U>,
): Promise<U[]> {
  const results = new Array<U>(values.length);
  let next = 0;
  const lane = async () => {
    for (let index = next++; index < values.length; index = next++) {
      results[index] = await work(values[index]);
    }
  };
  await Promise.all(Array.from({ length: Math.min(atOnceMax, values.length) }, lane));
  return results;
}
