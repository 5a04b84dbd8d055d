package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.Python;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Python guide's service is built outside the checkout, and passes its own tests. */
@SlowTest
@Tag(Suite.MANUAL)
final class PythonGuideIT {
  /** The repository is a copy, so that it has uncommitted changes too, and is quick to clone. */
  private static final String SCRIPT =
      """
      cd "$SERVICE"
      mkdir -p "$CHECKOUT/client"
      cp -R "$LIBRARY" "$CHECKOUT/client"
      git -C "$CHECKOUT" init -q
      git -C "$CHECKOUT" add .
      git -C "$CHECKOUT" -c user.name=test -c user.email=test@example.com commit -qm copy
      "$PYTHON" -m venv --without-pip .venv
      pip() { PIP_COMPILE=0 "$PYTHON" -m pip --disable-pip-version-check --python .venv "$@"; }
      . .venv/bin/activate
      @INSTALL@
      rm -rf "$CHECKOUT"
      test -f .venv/lib/*/site-packages/quorate/py.typed
      pip install pytest
      pytest
      """;

  @ParameterizedTest
  @ValueSource(strings = {"wheel", "git+"})
  void theServicePassesItsTests(String source, @TempDir Path service) throws Exception {
    Programs.assume("git");
    ManualPage guide = ManualPage.read("docs/using/PYTHON.md");
    Files.write(service.resolve("shop.py"), guide.section("A first service").code("python"));
    Files.write(service.resolve("test_shop.py"), guide.section("Test the service").code("python"));
    List<String> install =
        guide.section("Install").code("sh").stream().filter(line -> line.contains(source)).toList();
    Distribution distribution = Distribution.find();
    Map<String, String> environment = new HashMap<>(distribution.environment());
    environment.put("PYTHON", Python.interpreter());
    environment.put("SERVICE", service.toString());
    environment.put("LIBRARY", distribution.root().resolve("client/python").toString());
    environment.put("CHECKOUT", service.resolve("checkout").toString());
    environment.put("REPOSITORY_URL", "file://" + service.resolve("checkout"));
    environment.put("PATH", distribution.root() + ":" + System.getenv("PATH"));

    List<String> command =
        List.of("bash", "-ec", SCRIPT.replace("@INSTALL@", String.join("\n", install)));

    assertThat(Command.run(command, environment, Await.PATIENCE).orFail().out())
        .contains("2 passed");
  }
}
