package io.quorate.storage.platform.file;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The paths of a {@link SimulatedDisk}. They borrow their syntax from the default file system. */
final class SimulatedFileSystem extends FileSystem {
  private final FileSystemProvider provider;

  SimulatedFileSystem(SimulatedDisk disk) {
    this.provider = new SimulatedFileOperations(disk);
  }

  private record PathHandler(SimulatedFileSystem files, Path plain) implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      if (method.getName().equals("getFileSystem")) {
        return files;
      }
      Object[] given = arguments == null ? new Object[0] : arguments;
      if (method.isDefault()) {
        return InvocationHandler.invokeDefault(proxy, method, given);
      }
      try {
        Object result =
            method.invoke(plain, Arrays.stream(given).map(PathHandler::unwrap).toArray());
        return result instanceof Path path ? files.wrap(path) : result;
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    }

    private static Object unwrap(Object argument) {
      return argument instanceof Path path ? Path.of(path.toString()) : argument;
    }
  }

  private Path wrap(Path plain) {
    Class<?>[] types = {Path.class};
    return (Path)
        Proxy.newProxyInstance(getClass().getClassLoader(), types, new PathHandler(this, plain));
  }

  @Override
  public Path getPath(String first, String... more) {
    return wrap(Path.of(first, more));
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isOpen() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isReadOnly() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String getSeparator() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    throw new UnsupportedOperationException();
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    throw new UnsupportedOperationException();
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException();
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException();
  }
}
