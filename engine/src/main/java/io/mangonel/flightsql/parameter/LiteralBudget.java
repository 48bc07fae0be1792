package io.mangonel.flightsql.parameter;

/** Bounds the text of values. Lists of NULLs and dictionaries grow far beyond their messages. */
public final class LiteralBudget {
  private final long charactersMax;
  private long characters;

  public LiteralBudget(long charactersMax) {
    this.charactersMax = charactersMax;
  }

  /**
   * Counts a literal and returns it.
   *
   * @throws UnsupportedParameterException if it exceeds what is left
   */
  public String spend(String literal) {
    characters += literal.length();
    if (characters > charactersMax) {
      throw new UnsupportedParameterException(
          "the values are larger than " + charactersMax + " characters: read them from a file");
    }
    return literal;
  }
}
