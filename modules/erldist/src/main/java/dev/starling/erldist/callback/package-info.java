/** Runs user code and logging outside the event loops. */
package dev.starling.erldist.callback;
