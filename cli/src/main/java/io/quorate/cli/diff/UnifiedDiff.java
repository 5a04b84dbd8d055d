package io.quorate.cli.diff;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.Change;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.patch.DeltaType;
import com.github.difflib.patch.Patch;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The hunks of a unified diff of two texts. Pure. */
final class UnifiedDiff {
  private static final int CONTEXT = 3;

  /** Myers' algorithm needs time and memory in the square of the number of changed lines. */
  private static final int MAX_EDITS = 2_000;

  private static final Pattern AFTER_LINE_BREAK = Pattern.compile("(?<=\n)");
  private static final Pattern START_OF_EMPTY_RANGE = Pattern.compile("\\d+(?=,0 )");

  private UnifiedDiff() {}

  /** Empty if the texts are equal. */
  static String of(String before, String after) {
    List<String> old = lines(before);
    return UnifiedDiffUtils.generateUnifiedDiff("", "", old, patch(old, lines(after)), CONTEXT)
        .stream()
        .dropWhile(line -> !line.startsWith("@@"))
        .map(UnifiedDiff::terminated)
        .collect(Collectors.joining());
  }

  private static String terminated(String line) {
    if (line.startsWith("@@")) {
      // The library begins an empty text at line 1, and diff(1) at line 0.
      return START_OF_EMPTY_RANGE.matcher(line).replaceAll("0") + "\n";
    }
    return line.endsWith("\n") ? line : line + "\n\\ No newline at end of file\n";
  }

  private static List<String> lines(String text) {
    return text.isEmpty() ? List.of() : AFTER_LINE_BREAK.splitAsStream(text).toList();
  }

  private static Patch<String> patch(List<String> old, List<String> next) {
    try {
      return DiffUtils.diff(old, next, new EditLimit());
    } catch (CancellationException tooManyEdits) {
      return Patch.generate(old, next, List.of(replacement(old, next)));
    }
  }

  /** Replaces all lines between the first and the last difference. */
  private static Change replacement(List<String> old, List<String> next) {
    int start = Arrays.mismatch(old.toArray(), next.toArray());
    int oldEnd = old.size();
    int newEnd = next.size();
    while (Math.min(oldEnd, newEnd) > start && old.get(oldEnd - 1).equals(next.get(newEnd - 1))) {
      oldEnd--;
      newEnd--;
    }
    return new Change(DeltaType.CHANGE, start, oldEnd, start, newEnd);
  }

  private static final class EditLimit implements DiffAlgorithmListener {
    @Override
    public void diffStart() {}

    @Override
    public void diffStep(int edits, int most) {
      if (edits > MAX_EDITS) {
        throw new CancellationException();
      }
    }

    @Override
    public void diffEnd() {}
  }
}
