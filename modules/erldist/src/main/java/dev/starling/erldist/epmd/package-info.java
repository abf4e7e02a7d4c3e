/** The Erlang port mapper (EPMD): a client, and a server for hosts that do not run one. */
package dev.starling.erldist.epmd;
