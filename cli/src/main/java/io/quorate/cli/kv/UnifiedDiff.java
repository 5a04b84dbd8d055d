package io.quorate.cli.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The hunks of a unified diff of two texts, from a longest common subsequence of lines. Pure. */
final class UnifiedDiff {
  private static final int CONTEXT = 3;

  /** Bounds the memory. Above it, all lines between the first and the last change are replaced. */
  private static final long MAX_CELLS = 4 << 20;

  private static final Pattern AFTER_LINE_BREAK = Pattern.compile("(?<=\n)");

  /** A line with its sign, and the numbers of the lines that precede it in each text. */
  private record Line(char sign, String text, int oldIndex, int newIndex) {}

  private UnifiedDiff() {}

  /** Empty if the texts are equal. */
  static String of(String before, String after) {
    List<Line> lines = align(lines(before), lines(after));
    StringBuilder diff = new StringBuilder();
    for (int first = 0; first < lines.size(); first++) {
      if (lines.get(first).sign() != ' ') {
        int last = first;
        for (int i = first; i < lines.size() && i <= last + 2 * CONTEXT + 1; i++) {
          last = lines.get(i).sign() == ' ' ? last : i;
        }
        hunk(
            diff,
            lines.subList(
                Math.max(0, first - CONTEXT), Math.min(lines.size(), last + CONTEXT + 1)));
        first = last;
      }
    }
    return diff.toString();
  }

  private static List<String> lines(String text) {
    return text.isEmpty() ? List.of() : AFTER_LINE_BREAK.splitAsStream(text).toList();
  }

  private static List<Line> align(List<String> old, List<String> next) {
    int shorter = Math.min(old.size(), next.size());
    int head = 0;
    while (head < shorter && old.get(head).equals(next.get(head))) {
      head++;
    }
    int tail = 0;
    while (head + tail < shorter
        && old.get(old.size() - 1 - tail).equals(next.get(next.size() - 1 - tail))) {
      tail++;
    }
    int oldEnd = old.size() - tail;
    int newEnd = next.size() - tail;
    int[][] common = commonLengths(old.subList(head, oldEnd), next.subList(head, newEnd));
    List<Line> lines = new ArrayList<>();
    for (int i = 0, j = 0; i < old.size() || j < next.size(); ) {
      boolean hasBoth = i < oldEnd && j < newEnd;
      if (i < head || (i >= oldEnd && j >= newEnd) || (hasBoth && old.get(i).equals(next.get(j)))) {
        lines.add(new Line(' ', old.get(i), i, j));
        i++;
        j++;
      } else if (i < oldEnd
          && (!hasBoth
              || common.length == 0
              || common[i - head + 1][j - head] >= common[i - head][j - head + 1])) {
        lines.add(new Line('-', old.get(i), i, j));
        i++;
      } else {
        lines.add(new Line('+', next.get(j), i, j));
        j++;
      }
    }
    return lines;
  }

  /** The length of a longest common subsequence for each pair of suffixes; empty if too large. */
  private static int[][] commonLengths(List<String> old, List<String> next) {
    if ((old.size() + 1L) * (next.size() + 1L) > MAX_CELLS) {
      return new int[0][];
    }
    int[][] common = new int[old.size() + 1][next.size() + 1];
    for (int i = old.size() - 1; i >= 0; i--) {
      for (int j = next.size() - 1; j >= 0; j--) {
        common[i][j] =
            old.get(i).equals(next.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    return common;
  }

  private static void hunk(StringBuilder diff, List<Line> lines) {
    diff.append(
        "@@ -%s +%s @@\n"
            .formatted(
                range(lines.get(0).oldIndex(), lines, '+'),
                range(lines.get(0).newIndex(), lines, '-')));
    for (Line line : lines) {
      diff.append(line.sign()).append(line.text());
      if (!line.text().endsWith("\n")) {
        diff.append("\n\\ No newline at end of file\n");
      }
    }
  }

  private static String range(int preceding, List<Line> lines, char ofOtherText) {
    long count = lines.stream().filter(line -> line.sign() != ofOtherText).count();
    return (count == 0 ? preceding : preceding + 1) + "," + count;
  }
}
