package dev.starling.journal;

/**
 * A damaged part of a file.
 *
 * @param file the name under which the file was written
 * @param offset of the first byte that was not used
 * @param records how many were lost. If no valid record follows, there may be more
 * @param endsLog whether it begins behind the header of a log and no valid record follows, so that
 *     a power cut during the last write explains it as well as a bad sector
 */
public record Gap(String file, long offset, int records, boolean endsLog) {}
