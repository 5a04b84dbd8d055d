package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.file.TextFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The input of an import or a conversion: a file, a pipe or standard input. Gzip is decompressed
 * into a temporary file first, so its checksum is verified before a record is used. UTF-16 is
 * converted to UTF-8 in the same way. Not thread-safe.
 */
final class BulkInput implements Closeable {
  private static final int BUFFER_BYTES = 1 << 16;

  private final String name;
  private final ScratchFiles scratch;
  private InputStream stream = InputStream.nullInputStream();
  private InputFormat format = InputFormat.RECORDS;
  private Charset charset = UTF_8;

  /** The same content as the stream; null for a pipe. */
  private @Nullable FileChannel file;

  private BulkInput(String name, ScratchFiles scratch) {
    this.name = name;
    this.scratch = scratch;
  }

  /** Opens a file, or standard input for {@code -}. */
  static BulkInput open(String argument, Shell shell) throws IOException {
    boolean isStdin = argument.equals("-");
    BulkInput input = new BulkInput(isStdin ? "the input" : argument, new ScratchFiles(shell));
    try {
      Path path = Path.of(argument);
      if (isStdin) {
        input.read(shell.in());
      } else if (Files.isDirectory(path)) {
        throw CliException.error(
            "%s is a directory; to store each file as a key, run: quorate kv push %s --prefix PREFIX"
                .formatted(argument, Shell.quoted(argument)));
      } else if (Files.isRegularFile(path)) {
        input.read(FileChannel.open(path));
      } else {
        input.read(Files.newInputStream(path));
      }
      if (input.format == InputFormat.GZIP) {
        input.decompress();
      }
      if (input.format != InputFormat.ETCD_SNAPSHOT && !input.charset.equals(UTF_8)) {
        input.transcode();
      }
      return input;
    } catch (Throwable e) {
      input.close();
      throw e;
    }
  }

  private void read(FileChannel content) throws IOException {
    file = content;
    read(Channels.newInputStream(content.position(0)));
  }

  private void read(InputStream in) throws IOException {
    stream = new BufferedInputStream(new Unmeasured(in), InputFormat.HEAD_BYTES);
    stream.mark(InputFormat.HEAD_BYTES);
    byte[] head = stream.readNBytes(InputFormat.HEAD_BYTES);
    stream.reset();
    format = InputFormat.of(head, name);
    charset = TextFile.charset(head, head.length);
  }

  private void decompress() throws IOException {
    // From a file, GZIPInputStream reads all members; from a pipe, it may stop after the first.
    InputStream compressed = stream;
    try (compressed;
        InputStream plain =
            new GZIPInputStream(Channels.newInputStream(file().position(0)), BUFFER_BYTES)) {
      read(copy(plain));
    } catch (ZipException | EOFException e) {
      throw new CliException(
          ExitCode.ERROR, name + " is a damaged or truncated gzip file; copy it again", e);
    }
    if (format == InputFormat.GZIP) {
      throw CliException.error(name + " is compressed twice; decompress it once");
    }
  }

  private void transcode() throws IOException {
    FileChannel copy = scratch.create();
    try (Reader text = new InputStreamReader(stream, charset.newDecoder())) {
      // The writer keeps half of a surrogate pair until the other half is read.
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      Writer utf8 = new OutputStreamWriter(bytes, UTF_8);
      char[] buffer = new char[BUFFER_BYTES];
      for (int count; (count = text.read(buffer)) >= 0; bytes.reset()) {
        utf8.write(buffer, 0, count);
        utf8.flush();
        scratch.append(copy, bytes.toByteArray(), bytes.size());
      }
    } catch (CharacterCodingException e) {
      throw new CliException(
          ExitCode.ERROR,
          "%s begins as %s, but is damaged or truncated; save it as UTF-8".formatted(name, charset),
          e);
    }
    read(copy);
  }

  private FileChannel copy(InputStream in) throws IOException {
    FileChannel copy = scratch.create();
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int count; (count = in.read(buffer)) >= 0; ) {
      scratch.append(copy, buffer, count);
    }
    return copy;
  }

  /** The input's name in messages. */
  String name() {
    return name;
  }

  InputFormat format() {
    return format;
  }

  ScratchFiles scratch() {
    return scratch;
  }

  /** The content, which can be read once. */
  InputStream stream() {
    return stream;
  }

  /** The size of the content; 0 if it is unknown. */
  long size() throws IOException {
    return file == null ? 0 : file.size();
  }

  /** The content for random access, instead of {@link #stream}. A pipe is copied to a file. */
  FileChannel file() throws IOException {
    if (file == null) {
      file = copy(stream);
    }
    return file;
  }

  /**
   * A parser of the content from its start, which rejects duplicate members. It uses {@link #file}.
   */
  JsonParser json() throws IOException {
    return ApiJson.MAPPER
        .createParser(Channels.newInputStream(file().position(0)))
        .disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)
        .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
  }

  @Override
  public void close() throws IOException {
    try (scratch) {
      stream.close();
    }
  }

  /** Hides {@code available()}, which fails for a named pipe that is read through a channel. */
  private static final class Unmeasured extends FilterInputStream {
    Unmeasured(InputStream in) {
      super(in);
    }

    @Override
    public int available() {
      return 0;
    }
  }
}
