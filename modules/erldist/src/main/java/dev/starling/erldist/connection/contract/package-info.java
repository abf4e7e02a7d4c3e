/** The types that the parts of a connection share with each other and with their users. */
package dev.starling.erldist.connection.contract;
