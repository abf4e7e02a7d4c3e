/**
 * Stores byte records on disk. Records that were synced survive {@code kill -9} and a loss of
 * power. The file format and the recovery rules are described in {@code
 * docs/internals/protocols/journal.md}.
 *
 * <pre>{@code
 * OpenedJournal opened = Journal.open(DirectoryStorage.at(directory), Options.DEFAULT);
 * opened.records().forEach(state::apply);
 * Journal journal = opened.journal();
 * journal.append(change);
 * journal.sync(); // the change is durable from here on
 * if (journal.logBytes() > journal.snapshotBytes() + 1_000_000) {
 *   journal.checkpoint(state.asRecords());
 * }
 * }</pre>
 */
package dev.starling.journal;
