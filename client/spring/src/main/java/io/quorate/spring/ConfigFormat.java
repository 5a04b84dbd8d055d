package io.quorate.spring;

/** The values of {@code quorate.config.format}, which says how a folder holds its properties. */
public enum ConfigFormat {
  /** Each key is one setting of a YAML or JSON file, as {@code kv push} stores it. */
  YAML_KEYS,
  /** The data key is a YAML document. */
  YAML,
  /** The data key is a properties document. */
  PROPERTIES,
  /** The keys are files such as {@code application-prod.yml}. */
  FILES
}
