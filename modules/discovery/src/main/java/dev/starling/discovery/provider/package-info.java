/** Creates the strategies from the text options of the command line, for {@code ServiceLoader}. */
package dev.starling.discovery.provider;
