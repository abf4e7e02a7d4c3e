/** A build step that generates the code that the JVM would otherwise generate at run time. */
package dev.starling.desugar;
