/** Maps the admin API's records to HTTP requests and JSON, for both client and server. */
package io.quorate.proto.admin;
