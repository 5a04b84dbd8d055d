package io.quorate.system.fault.planted.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.List;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.pool.TypePool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes the servers' classes as the agent does, but starts no server. */
@SlowTest
@Tag(Suite.BASE)
final class PlantTest {
  private final ClassFileLocator classes = ClassFileLocator.ForClassLoader.ofSystemLoader();

  @ParameterizedTest
  @EnumSource
  void fitsTheMethodsThatItChanges(Plant plant) {
    for (Plant.Graft graft : plant.grafts()) {
      String name = graft.typeIn(plant.server());
      TypeDescription type = TypePool.Default.of(classes).describe(name).resolve();
      var builder =
          new ByteBuddy()
              .with(Implementation.Context.Disabled.Factory.INSTANCE)
              .redefine(type, classes);
      assertThat(BugAgent.changed(builder, type, List.of(graft)).make().getBytes())
          .as(name)
          .isNotEmpty();
    }
  }
}
