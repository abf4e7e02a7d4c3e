/** Reads what users save and type: text files and typed values. Internal to Starling. */
package dev.starling.erldist.input;
