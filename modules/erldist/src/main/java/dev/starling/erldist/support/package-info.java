/** Short forms of calls of the JDK, for all modules of Starling. They use no other package. */
package dev.starling.erldist.support;
