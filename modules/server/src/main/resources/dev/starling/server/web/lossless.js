// JSON that preserves numbers exactly: 45.0 stays 45.0, and integers may have any size. So an edit
// changes nothing but the edited field.

/** Parses JSON. Objects become Maps, and numbers keep their text. */
export function parse(text) {
  return JSON.parse(text, (key, value, { source }) => {
    if (typeof value === "number") return JSON.rawJSON(source);
    return value === null || typeof value !== "object" || Array.isArray(value) ? value : new Map(Object.entries(value));
  });
}

export function write(value) {
  return JSON.stringify(value, (key, each) => (each instanceof Map ? Object.fromEntries(each) : each));
}

/** Writes a number as a float, which Erlang and Java distinguish from an integer. */
export function float(number) {
  const text = String(number);
  return JSON.rawJSON(/^-?\d+$/.test(text) ? text + ".0" : text);
}
