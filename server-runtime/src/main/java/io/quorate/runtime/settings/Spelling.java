package io.quorate.runtime.settings;

import java.util.Comparator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Suggests the key that a misspelled one stands for. */
final class Spelling {
  private Spelling() {}

  static String nearest(String key, Stream<String> known) {
    return known
        .sorted()
        .min(Comparator.comparingInt(candidate -> editDistance(key, candidate)))
        .orElse("");
  }

  /** Levenshtein distance, computed one row at a time. */
  private static int editDistance(String a, String b) {
    int[] row = IntStream.rangeClosed(0, b.length()).toArray();
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[b.length()];
  }
}
