package io.quorate.model.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;

final class CatalogKeysTest {
  @Test
  void numbersHaveAsciiDigitsInEveryLocale() {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      assertThat(CatalogKeys.auditHead(2)).isEqualTo("audit/head/0000000002");
    } finally {
      Locale.setDefault(before);
    }
  }
}
