package io.quorate.storage.background.backup.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.storage.platform.config.BackupConfig.Addressing;
import io.quorate.storage.platform.config.BackupConfig.S3Bucket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A bucket in memory with the rules of hosted stores that S3Proxy and MinIO do not enforce: uploads
 * need {@code Content-MD5}, as with Object Lock; parts but the last have one size, as in R2;
 * listings come in short pages; and a policy can deny actions. Thread-safe.
 */
public final class FakeS3 implements AutoCloseable {
  private static final String BUCKET = "backups";
  private static final int PAGE = 2;

  /** What a request said about its sender and its target. */
  public record Request(String host, String path, String authorization, String sessionToken) {}

  private record Upload(String key, NavigableMap<Integer, byte[]> parts) {}

  public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  public final List<Request> requests = new CopyOnWriteArrayList<>();

  /** IAM actions, such as {@code AbortMultipartUpload}. */
  public final Set<String> denied = ConcurrentHashMap.newKeySet();

  /** This many of the next uploads are not read, and downloads stop after their first byte. */
  public final AtomicInteger stalls = new AtomicInteger();

  /** This many of the next completions take effect, but respond with an error. */
  public final AtomicInteger lostCompletions = new AtomicInteger();

  /** Whether uploads are aborted just before their completion. */
  public volatile boolean abortsUploads;

  private final NavigableMap<String, Upload> uploads = new ConcurrentSkipListMap<>();
  private final AtomicInteger uploadIds = new AtomicInteger(1_000);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  public FakeS3() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.setExecutor(threads);
    server.start();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  public S3Bucket bucket() {
    URI endpoint = URI.create("http://127.0.0.1:" + port());
    return new S3Bucket(
        BUCKET, "", "us-east-1", Optional.of(endpoint), Optional.empty(), Addressing.AUTO);
  }

  /** Leaves an upload behind, as a killed node does. */
  public String beginUpload(String key) {
    String id = Integer.toString(uploadIds.incrementAndGet());
    uploads.put(id, new Upload(key, new ConcurrentSkipListMap<>()));
    return id;
  }

  public List<String> unfinishedUploads() {
    return uploads.values().stream().map(Upload::key).toList();
  }

  private void serve(HttpExchange call) throws IOException {
    String path = call.getRequestURI().getPath();
    requests.add(
        new Request(
            header(call, "Host"),
            path,
            header(call, "Authorization"),
            header(call, "X-Amz-Security-Token")));
    String key = path.replaceFirst("^(/" + BUCKET + ")?/?", "");
    Map<String, String> query = form(call.getRequestURI().getRawQuery());
    String uploadId = query.get("uploadId");
    switch (call.getRequestMethod()) {
      case "PUT" -> put(call, key, query);
      case "POST" -> {
        if (uploadId == null) {
          reply(call, 200, xml("Result", xml("UploadId", beginUpload(key))));
        } else {
          complete(call, uploadId);
        }
      }
      case "DELETE" -> delete(call, key, query);
      case "HEAD" -> {
        if (!objects.containsKey(key)) {
          reply(call, 404, "");
          return;
        }
        call.getResponseHeaders().set("Content-Length", "" + objects.get(key).length);
        reply(call, 200, "");
      }
      default -> {
        if (query.containsKey("uploads")) {
          listUploads(call, query);
        } else if (key.isEmpty()) {
          listObjects(call, query);
        } else {
          get(call, key);
        }
      }
    }
  }

  private void put(HttpExchange call, String key, Map<String, String> query) throws IOException {
    if (stalls.getAndDecrement() > 0) {
      return;
    }
    byte[] body = call.getRequestBody().readAllBytes();
    if (!header(call, "Content-MD5").equals(md5(body))) {
      fail(call, 400, "BadDigest");
      return;
    }
    if (query.containsKey("uploadId")) {
      uploads
          .get(query.get("uploadId"))
          .parts()
          .put(Integer.valueOf(query.get("partNumber")), body);
    } else {
      objects.put(key, body);
    }
    call.getResponseHeaders().set("ETag", "\"tag\"");
    reply(call, 200, "");
  }

  private void complete(HttpExchange call, String uploadId) throws IOException {
    Upload upload = uploads.get(uploadId);
    if (upload == null || abortsUploads) {
      uploads.remove(uploadId);
      fail(call, 404, "NoSuchUpload");
      return;
    }
    List<byte[]> parts = new ArrayList<>(upload.parts().values());
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    for (int i = 0; i < parts.size(); i++) {
      int excess = parts.get(i).length - parts.get(0).length;
      if (excess > 0 || (excess < 0 && i < parts.size() - 1)) {
        fail(call, 400, "InvalidPart");
        return;
      }
      whole.write(parts.get(i));
    }
    objects.put(upload.key(), whole.toByteArray());
    uploads.remove(uploadId);
    if (lostCompletions.getAndDecrement() > 0) {
      fail(call, 500, "InternalError");
      return;
    }
    reply(call, 200, xml("Result", xml("Key", upload.key())));
  }

  private void delete(HttpExchange call, String key, Map<String, String> query) throws IOException {
    if (!query.containsKey("uploadId")) {
      objects.remove(key);
      reply(call, 204, "");
    } else if (denied.contains("AbortMultipartUpload")) {
      fail(call, 403, "AccessDenied");
    } else if (uploads.remove(query.get("uploadId")) == null) {
      fail(call, 404, "NoSuchUpload");
    } else {
      reply(call, 204, "");
    }
  }

  private void get(HttpExchange call, String key) throws IOException {
    String[] range = header(call, "Range").split("[=-]", -1);
    byte[] body =
        Arrays.copyOfRange(
            objects.get(key), Integer.parseInt(range[1]), Integer.parseInt(range[2]) + 1);
    call.sendResponseHeaders(206, body.length);
    if (stalls.getAndDecrement() > 0) {
      call.getResponseBody().write(body[0]);
      call.getResponseBody().flush();
    } else {
      call.getResponseBody().write(body);
      call.close();
    }
  }

  private void listObjects(HttpExchange call, Map<String, String> query) throws IOException {
    String after = query.getOrDefault("continuation-token", query.getOrDefault("start-after", ""));
    List<String> rest =
        objects.tailMap(after, false).keySet().stream()
            .filter(key -> key.startsWith(query.get("prefix")))
            .toList();
    StringBuilder page = new StringBuilder(xml("IsTruncated", rest.size() > PAGE));
    rest.stream().limit(PAGE).forEach(key -> page.append(xml("Contents", xml("Key", key))));
    if (rest.size() > PAGE) {
      page.append(xml("NextContinuationToken", rest.get(PAGE - 1)));
    }
    reply(call, 200, xml("ListBucketResult", page));
  }

  private void listUploads(HttpExchange call, Map<String, String> query) throws IOException {
    if (denied.contains("ListBucketMultipartUploads")) {
      fail(call, 403, "AccessDenied");
      return;
    }
    List<String> rest =
        uploads.tailMap(query.getOrDefault("upload-id-marker", ""), false).keySet().stream()
            .filter(id -> uploads.get(id).key().startsWith(query.get("prefix")))
            .toList();
    StringBuilder page = new StringBuilder(xml("IsTruncated", rest.size() > PAGE));
    for (String id : rest.subList(0, Math.min(PAGE, rest.size()))) {
      page.append(xml("Upload", xml("Key", uploads.get(id).key()) + xml("UploadId", id)));
    }
    if (rest.size() > PAGE) {
      String last = rest.get(PAGE - 1);
      page.append(xml("NextKeyMarker", uploads.get(last).key()));
      page.append(xml("NextUploadIdMarker", last));
    }
    reply(call, 200, xml("ListMultipartUploadsResult", page));
  }

  private static String md5(byte[] body) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(body));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String header(HttpExchange call, String name) {
    return Optional.ofNullable(call.getRequestHeaders().getFirst(name)).orElse("");
  }

  /** Parses a query or a form; null is an empty one. */
  public static Map<String, String> form(String encoded) {
    Map<String, String> fields = new HashMap<>();
    for (String field : encoded == null ? new String[0] : encoded.split("&", -1)) {
      String[] sides = field.split("=", 2);
      fields.put(sides[0], sides.length < 2 ? "" : URLDecoder.decode(sides[1], UTF_8));
    }
    return fields;
  }

  public static String xml(String element, Object content) {
    return "<" + element + ">" + content + "</" + element + ">";
  }

  private static void fail(HttpExchange call, int status, String code) throws IOException {
    reply(call, status, xml("Error", xml("Code", code) + xml("Message", code)));
  }

  public static void reply(HttpExchange call, int status, String body) throws IOException {
    call.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
    call.getResponseBody().write(body.getBytes(UTF_8));
    call.close();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
