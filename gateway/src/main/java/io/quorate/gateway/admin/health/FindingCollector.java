package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.model.catalog.CatalogKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects health findings. Not thread-safe. */
final class FindingCollector {
  static final String ERROR = "error";
  static final String WARNING = "warning";

  /**
   * A lost quorum of {@code meta} is first, because every other remedy needs that group. Then
   * errors come before warnings, each by subject and code.
   */
  private static final Comparator<Finding> WORST_FIRST =
      Comparator.comparing((Finding finding) -> !stopsCatalog(finding))
          .thenComparing(Finding::severity)
          .thenComparing(Finding::subject)
          .thenComparing(Finding::code);

  private final List<Finding> all = new ArrayList<>();

  void error(String code, String subject, String message, String remedy) {
    all.add(new Finding(ERROR, code, subject, message, remedy));
  }

  void warning(String code, String subject, String message, String remedy) {
    all.add(new Finding(WARNING, code, subject, message, remedy));
  }

  void addAll(List<Finding> findings) {
    all.addAll(findings);
  }

  List<Finding> worstFirst() {
    return all.stream().sorted(WORST_FIRST).toList();
  }

  static boolean stopsCatalog(Finding finding) {
    return finding.code().equals("no_quorum") && finding.subject().equals(CatalogKeys.GROUP);
  }
}
