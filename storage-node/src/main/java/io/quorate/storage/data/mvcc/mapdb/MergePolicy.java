package io.quorate.storage.data.mvcc.mapdb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the history files that are rewritten as one. Most history is dropped before that would
 * pay, so there are only two reasons:
 *
 * <ul>
 *   <li>A third of a file is no longer needed, while the rest still is. That is the case when one
 *       tenant was compacted and its neighbours were not.
 *   <li>There are too many small files. Those that cost the fewest bytes are merged first. Files of
 *       large values are left alone, since they cost readers little.
 * </ul>
 *
 * @param maxSmallFiles up to this many small files are not merged for their number
 */
record MergePolicy(int maxSmallFiles) {
  static final MergePolicy DEFAULT = new MergePolicy(256);

  /** A merge holds about 35 bytes for each record on the heap. */
  static final int MAX_RECORDS = 8 * ActiveIndex.MAX_RECORDS;

  private static final long MAX_BYTES = 256 << 20;
  private static final int MAX_FILES = 64;
  private static final int TINY_BYTES = 1 << 20;
  private static final int LARGE_RECORD_BYTES = 4 << 10;

  /**
   * What the policy knows about a sealed file.
   *
   * @param neededBytes an estimate of the bytes of the records that are still needed
   * @param hasDeadSection whether a keyspace of which no record is needed has a quarter of the file
   */
  private record Candidate(
      Generation generation, int records, long bytes, long neededBytes, boolean hasDeadSection) {
    static Candidate of(Generation generation, HistoryRetention retention) {
      int records = 0;
      long bytes = 0;
      long needed = 0;
      boolean hasDeadSection = false;
      for (KeyspaceSection section : generation.index().sections()) {
        long left = section.span().bytesAfter(retention.floorOf(section.keyspace()));
        records += left == 0 ? 0 : section.to() - section.from();
        bytes += section.bytes();
        needed += left;
        hasDeadSection |= left == 0 && section.bytes() >= generation.usedBytes() / 4;
      }
      return new Candidate(generation, records, bytes, needed, hasDeadSection);
    }

    boolean isWasteful() {
      return 3 * neededBytes <= 2 * bytes;
    }

    boolean isSmall() {
      return bytes < TINY_BYTES
          || (records <= MAX_RECORDS / 2
              && bytes <= MAX_BYTES / 2
              && bytes < (long) records * LARGE_RECORD_BYTES);
    }
  }

  /**
   * The files of one merge.
   *
   * @param records an upper bound of the records that the merge keeps
   * @param bytes an estimate of their size
   */
  record Plan(List<Generation> sources, int records, long bytes) {}

  /** The merges that are worth doing now. No file is in two of them. */
  List<Plan> plan(List<Generation> generations, HistoryRetention retention) {
    List<Candidate> files =
        generations.stream()
            .filter(Generation::isSealed)
            .map(generation -> Candidate.of(generation, retention))
            .toList();
    List<Plan> plans = new ArrayList<>();
    List<Candidate> wasteful = files.stream().filter(Candidate::isWasteful).toList();
    // A single file that a compact revision is passing through will soon be dropped as a whole.
    if (wasteful.size() > 1 || wasteful.stream().anyMatch(Candidate::hasDeadSection)) {
      runs(files, Candidate::isWasteful).forEach(run -> plans.add(planOf(run)));
    }
    Predicate<Candidate> isSmall = file -> file.isSmall() && !file.isWasteful();
    long excess = files.stream().filter(isSmall).count() - maxSmallFiles;
    List<List<Candidate>> runs = new ArrayList<>(runs(files, isSmall));
    runs.removeIf(run -> run.size() == 1);
    runs.sort(Comparator.comparingLong(MergePolicy::bytesPerSavedFile));
    for (int i = 0; i < runs.size() && excess > 0; i++) {
      plans.add(planOf(runs.get(i)));
      excess -= runs.get(i).size() - 1;
    }
    return plans;
  }

  private static long bytesPerSavedFile(List<Candidate> run) {
    return run.stream().mapToLong(Candidate::neededBytes).sum() / (run.size() - 1);
  }

  /**
   * Divides the chosen files into runs that each fit one file, from the newest to the oldest. Files
   * of a similar age stay together, so that they can be dropped together.
   */
  private static List<List<Candidate>> runs(List<Candidate> files, Predicate<Candidate> isChosen) {
    List<List<Candidate>> runs = new ArrayList<>();
    List<Candidate> run = new ArrayList<>();
    int records = 0;
    long bytes = 0;
    for (int i = files.size() - 1; i >= 0; i--) {
      Candidate file = files.get(i);
      if (!isChosen.test(file)) {
        continue;
      }
      records += file.records();
      bytes += file.bytes();
      if (run.isEmpty() || run.size() == MAX_FILES || records > MAX_RECORDS || bytes > MAX_BYTES) {
        run = new ArrayList<>();
        runs.add(run);
        records = file.records();
        bytes = file.bytes();
      }
      run.add(file);
    }
    return runs;
  }

  private static Plan planOf(List<Candidate> run) {
    return new Plan(
        run.stream().map(Candidate::generation).toList(),
        run.stream().mapToInt(Candidate::records).sum(),
        run.stream().mapToLong(Candidate::neededBytes).sum());
  }
}
