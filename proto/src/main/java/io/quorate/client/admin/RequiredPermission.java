package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The permission that an {@link AdminRequest} requires. On an interface, it applies to all requests
 * declared there. The default is {@link Permission#CLUSTER_VIEW}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RequiredPermission {
  Permission value();
}
