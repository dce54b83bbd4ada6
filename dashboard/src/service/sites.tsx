import { linkText } from "../format/links.ts";

/** More links would push the graph off the screen. `khutulun service show` lists all sites. */
const linksMax = 8;

/** Links to a service's sites. */
export function Sites({ urls = [] }: { urls?: readonly string[] }) {
  const hidden = urls.slice(linksMax);
  return (
    <>
      {urls.slice(0, linksMax).map((url) => (
        <a key={url} href={url} rel="noreferrer" target="_blank" title={url}>{linkText(url)}</a>
      ))}
      {hidden.length > 0 && <span title={hidden.join("\n")}>and {hidden.length} more</span>}
    </>
  );
}
