package io.quorate.storage.platform.file;

import io.quorate.storage.platform.file.SimulatedDisk.Change;
import io.quorate.storage.platform.file.SimulatedDisk.Inode;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The file operations of a {@link SimulatedDisk}. A rename must stay within its directory. */
final class SimulatedFileOperations extends FileSystemProvider {
  private final SimulatedDisk disk;

  SimulatedFileOperations(SimulatedDisk disk) {
    this.disk = disk;
  }

  private Inode find(Path path) throws NoSuchFileException {
    Inode inode = disk.root;
    for (String name : path.toString().split("/", -1)) {
      inode = name.isEmpty() ? inode : inode.entries.get(name);
      if (inode == null) {
        throw new NoSuchFileException(path.toString());
      }
    }
    return inode;
  }

  private Inode parent(Path path) throws NoSuchFileException {
    return find(path.resolveSibling(""));
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  private void change(String operation, Path path, Change change) throws IOException {
    Inode directory = parent(path);
    change.applyTo(directory.entries);
    directory.unsynced.add(change);
    disk.performed(operation + " " + path);
  }

  private void add(String operation, Path path, Inode inode) throws IOException {
    if (path.getNameCount() == 0 || parent(path).entries.containsKey(name(path))) {
      throw new FileAlreadyExistsException(path.toString());
    }
    change(operation, path, new Change(null, name(path), inode));
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    if (options.contains(StandardOpenOption.CREATE)
        && !parent(path).entries.containsKey(name(path))) {
      add("create", path, new Inode(false));
    } else if (options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
      find(path).content = new byte[0];
      disk.performed("truncate " + path);
    }
    return new SimulatedChannel(disk, path, find(path));
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
    add("mkdir", path, new Inode(true));
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    add("link", link, find(existing));
  }

  @Override
  public void delete(Path path) throws IOException {
    if (!find(path).entries.isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    change("delete", path, new Change(name(path), null, find(path)));
  }

  @Override
  public void move(Path from, Path to, CopyOption... options) throws IOException {
    if (!parent(from).equals(parent(to))) {
      throw new UnsupportedOperationException("a rename into another directory");
    }
    Inode replaced = parent(to).entries.get(name(to));
    if (replaced != null && (options.length == 0 || !replaced.entries.isEmpty())) {
      throw new FileAlreadyExistsException(to.toString());
    }
    change("rename to", to, new Change(name(from), name(to), find(from)));
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path path, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> children = find(path).entries.keySet().stream().map(path::resolve).toList();
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return children.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    var _ = find(path);
  }

  private record Attributes(
      boolean isDirectory,
      boolean isRegularFile,
      boolean isSymbolicLink,
      boolean isOther,
      long size,
      Object fileKey,
      FileTime creationTime,
      FileTime lastModifiedTime,
      FileTime lastAccessTime)
      implements BasicFileAttributes {}

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    Inode inode = find(path);
    FileTime time = FileTime.fromMillis(0);
    return type.cast(
        new Attributes(
            inode.isDirectory,
            !inode.isDirectory,
            false,
            false,
            inode.content.length,
            inode,
            time,
            time,
            time));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String getScheme() {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void copy(Path from, Path to, CopyOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return find(one).equals(find(other));
  }

  @Override
  public boolean isHidden(Path path) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileStore getFileStore(Path path) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options) {
    throw new UnsupportedOperationException();
  }
}
