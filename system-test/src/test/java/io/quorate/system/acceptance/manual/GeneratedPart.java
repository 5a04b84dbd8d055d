package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.MarkedText;
import java.io.IOException;

/** A marked part of a page that is made from the code; {@code -Ddocs.write=true} rewrites it. */
record GeneratedPart(String page, String name) {
  void assertIs(String text) throws IOException {
    MarkedText part = new MarkedText(Distribution.find().root().resolve(page), name);
    if (Boolean.getBoolean("docs.write")) {
      part.replace(text);
    }
    assertThat(part.present())
        .as("%s; to update it, run this test with -Ddocs.write=true", page)
        .isEqualTo(text.strip());
  }
}
