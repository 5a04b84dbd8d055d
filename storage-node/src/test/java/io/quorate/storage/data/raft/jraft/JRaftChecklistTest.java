package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;

/** Keeps the design note's list of JRaft's internals in step with the code and the tests. */
class JRaftChecklistTest {
  private static final String PACKAGE = JRaftChecklistTest.class.getPackageName() + ".";
  private static final Path TESTS = Path.of("src/test/java", PACKAGE.replace('.', '/'));
  private static final Pattern USES_INTERNALS =
      Pattern.compile(
          "PrivateField\\.|StackWalker|getStackTrace|setAccessible|\"JRaft-|extends NodeImpl");

  @Test
  void theListIsForThisVersionOfJRaft() throws IOException {
    Properties jraft = new Properties();
    try (InputStream in =
        NodeImpl.class.getResourceAsStream(
            "/META-INF/maven/com.alipay.sofa/jraft-core/pom.properties")) {
      jraft.load(in);
    }

    assertThat(JRaftChecklist.note())
        .contains("an upgrade from JRaft " + jraft.getProperty("version") + ".");
  }

  @Test
  void everyEntryNamesATestOfItsOwnAndEveryTestHasAnEntry() throws Exception {
    List<String> tests = new ArrayList<>();
    for (String name : classesIn(TESTS, Pattern.compile("@ExtendWith\\(JRaftChecklist"))) {
      Class<?> type = Class.forName(PACKAGE + name, false, getClass().getClassLoader());
      Stream.of(type.getDeclaredMethods())
          .filter(JRaftChecklistTest::isExplainedTest)
          .map(JRaftChecklist::nameOf)
          .forEach(tests::add);
    }

    assertThat(JRaftChecklist.dependencies())
        .extracting(JRaftChecklist.Dependency::test)
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(tests);
  }

  @Test
  void everyEntryNamesClassesOfTheAdapter() throws IOException {
    for (JRaftChecklist.Dependency dependency : JRaftChecklist.dependencies()) {
      assertThat(dependency.classes())
          .as(dependency.test())
          .isNotEmpty()
          .allSatisfy(name -> assertThat(JRaftChecklist.SOURCES.resolve(name + ".java")).exists());
    }
  }

  @Test
  void everyClassThatReachesIntoJRaftIsListed() throws IOException {
    assertThat(JRaftChecklist.dependencies())
        .flatExtracting(JRaftChecklist.Dependency::classes)
        .containsAll(classesIn(JRaftChecklist.SOURCES, USES_INTERNALS));
  }

  @Test
  void aFailureNamesTheClassesThatItAffects() throws IOException {
    Throwable failure = new IllegalStateException();

    assertThat(JRaftChecklist.explain("StockReadTest#onlyTheNewVotersConfirmARead", failure))
        .hasMessageEndingWith("Check whether the workaround in ReadQuorum can go.")
        .hasCause(failure);
    assertThat(
            JRaftChecklist.explain("StockReplicatorTest#theLimitIsReadAfterEachMessage", failure))
        .hasMessageEndingWith("Adapt PipelineLimit.");
  }

  private static boolean isExplainedTest(Method method) {
    return (method.isAnnotationPresent(Test.class)
            || method.isAnnotationPresent(ParameterizedTest.class))
        && Stream.of(method, method.getDeclaringClass())
            .flatMap(element -> Stream.of(element.getAnnotationsByType(ExtendWith.class)))
            .anyMatch(extensions -> List.of(extensions.value()).contains(JRaftChecklist.class));
  }

  private static List<String> classesIn(Path directory, Pattern content) throws IOException {
    List<String> names = new ArrayList<>();
    try (var files = Files.newDirectoryStream(directory, "*.java")) {
      for (Path file : files) {
        if (content.matcher(Files.readString(file)).find()) {
          names.add(file.getFileName().toString().replace(".java", ""));
        }
      }
    }
    return names;
  }
}
