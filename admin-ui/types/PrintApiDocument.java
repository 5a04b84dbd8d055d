import io.quorate.gateway.openapi.ApiDocument;

/** Prints the OpenAPI document that a gateway serves. check-types.sh runs this file as source. */
class PrintApiDocument {
  public static void main(String[] arguments) {
    System.out.writeBytes(ApiDocument.load().body().getBytes());
    System.out.flush();
  }
}
