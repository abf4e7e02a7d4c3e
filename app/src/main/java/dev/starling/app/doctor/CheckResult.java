package dev.starling.app.doctor;

/**
 * The result of one check.
 *
 * @param good whether everything is as it should be
 * @param subject what was checked, in one or two words
 * @param text what was found; if it is not good, also what to change
 */
public record CheckResult(boolean good, String subject, String text) {}
