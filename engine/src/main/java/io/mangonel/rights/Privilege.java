package io.mangonel.rights;

/** What a grant allows. The names are stored. */
public enum Privilege {
  SELECT,
  EXECUTE,
  CREATE,
  USAGE,
  READ,
  WRITE,
  MEMBER,
  OWNER
}
