package io.quorate.testreport;

import java.nio.file.Path;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Prints the classes in a directory that have slow or long tests, as JUnit discovers them. A line
 * has a class and those tests' tags, such as {@code io.quorate.LogTest long,raft,slow}.
 */
public final class TaggedClasses {

  private TaggedClasses() {}

  public static void main(String[] arguments) {
    TestPlan plan =
        LauncherFactory.create()
            .discover(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(
                        DiscoverySelectors.selectClasspathRoots(Set.of(Path.of(arguments[0]))))
                    .filters(
                        EngineFilter.includeEngines("junit-jupiter"),
                        TagFilter.includeTags("slow", "long"))
                    .build());
    SortedMap<String, String> classes = new TreeMap<>();
    for (TestIdentifier engine : plan.getRoots()) {
      for (TestIdentifier type : plan.getChildren(engine)) {
        SortedSet<String> tags = new TreeSet<>();
        plan.getDescendants(type)
            .forEach(test -> test.getTags().forEach(tag -> tags.add(tag.getName())));
        classes.put(type.getLegacyReportingName(), String.join(",", tags));
      }
    }
    classes.forEach((name, tags) -> System.out.println(name + " " + tags));
  }
}
