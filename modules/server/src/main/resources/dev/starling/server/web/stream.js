// Reads server-sent events (HTML standard, section 9.2) with fetch, because EventSource cannot send a token.

import { eventsPath, request } from "./api.js";

/** Read timeout. The node sends at least a comment every 15 s. */
const SILENCE_MS = 40000;

/**
 * Reads events until the stream ends. Throws if the connection fails.
 *
 * @param from id of the last event received
 * @param onOpen called when the stream is open
 * @param onFrames called with received events as [{id, event, data}]; `data` may be ""
 */
export async function follow(from, onOpen, onFrames, signal) {
  const abort = new AbortController();
  const end = () => abort.abort();
  signal.throwIfAborted();
  signal.addEventListener("abort", end);
  let watchdog = setTimeout(end, SILENCE_MS);
  try {
    const response = await request(eventsPath, {
      headers: { "Last-Event-ID": from, Accept: "text/event-stream" },
      signal: abort.signal,
    });
    onOpen();
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const parse = parser();
    for (;;) {
      const { value, done } = await reader.read();
      if (done) return;
      clearTimeout(watchdog);
      watchdog = setTimeout(end, SILENCE_MS);
      const frames = parse(value);
      if (frames.length > 0) onFrames(frames);
    }
  } finally {
    clearTimeout(watchdog);
    signal.removeEventListener("abort", end);
    abort.abort();
  }
}

/** Returns an incremental parser: a function that takes a chunk of text and returns the completed events. */
export function parser() {
  let rest = "";
  let frame = empty();
  return (text) => {
    const frames = [];
    const lines = (rest + text).split(/\r\n|\n|\r(?!$)/);
    rest = lines.pop();
    for (const line of lines) {
      if (line === "") {
        if (frame.id !== null || frame.data !== "") frames.push(frame);
        frame = empty();
        continue;
      }
      const colon = line.indexOf(":");
      if (colon === 0) continue;
      const field = colon < 0 ? line : line.slice(0, colon);
      const value = colon < 0 ? "" : line.slice(colon + 1).replace(/^ /, "");
      if (field === "id") frame.id = value;
      else if (field === "event") frame.event = value;
      else if (field === "data") frame.data += (frame.data === "" ? "" : "\n") + value;
    }
    return frames;
  };
}

const empty = () => ({ id: null, event: "message", data: "" });
