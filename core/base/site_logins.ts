/** The users of a site's basic login, in the format of htpasswd. */
import type { InvalidSite } from "./sites.ts";

/** A front computes the hash for every request, so an expensive hash would delay all sites. */
const bcryptCostMax = 8;
const usersMax = 200;

const bcrypt = /^\$2[aby]\$(0[4-9]|[1-3]\d)\$[./A-Za-z0-9]{53}$/;
const shaCrypt =
  /^\$(5\$[./A-Za-z0-9]{1,16}\$[./A-Za-z0-9]{43}|6\$[./A-Za-z0-9]{1,16}\$[./A-Za-z0-9]{86})$/;

const fix = 'Create each line with: htpasswd -nB USER, or with: echo "USER:$(openssl passwd -6)"';

/** Returns the lines `USER:HASH` without comments. A refusal quotes nothing, because the text may hold a password. */
export function parseLogins(text: string): { readonly text: string } | InvalidSite {
  const users = new Map<string, string>();
  for (const [index, line] of text.split(/\r\n?|\n/).map((each) => each.trim()).entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [, user, hash] = /^(\w[\w.@+-]{0,99}):(.*)$/.exec(line) ?? [];
    const fault = user === undefined
      ? 'is not USER:HASH, with a user name of letters, digits and "_.@+-"'
      : users.has(user)
      ? "repeats a user"
      : checkHash(hash);
    if (fault) return { why: `Line ${index + 1} ${fault}`, fix };
    users.set(user, `${line}\n`);
  }
  if (users.size > 0 && users.size <= usersMax) return { text: [...users.values()].join("") };
  return { why: `A login needs 1 to ${usersMax} users, and this one has ${users.size}`, fix };
}

function checkHash(hash: string): string | undefined {
  const cost = bcrypt.exec(hash)?.[1];
  if (cost === undefined) {
    return shaCrypt.test(hash)
      ? undefined
      : "has no hash of bcrypt, or of SHA-2 with the default rounds";
  }
  if (Number(cost) <= bcryptCostMax) return undefined;
  return `has the bcrypt cost ${
    Number(cost)
  }. A cost above ${bcryptCostMax} would slow down all sites`;
}
