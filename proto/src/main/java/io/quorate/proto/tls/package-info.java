/** TLS for all processes of a cluster: certificate reloading and peer identity. */
package io.quorate.proto.tls;
