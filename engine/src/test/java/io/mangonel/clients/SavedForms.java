package io.mangonel.clients;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The forms in which files are saved, each with its clean twin. In their texts, ~ stands for a line
 * end.
 */
final class SavedForms {
  /**
   * @param twin plain CSV with the same answer; null if the answer is DuckDB's own
   * @param notice a part of its notices; empty if it has none
   */
  record Form(String name, String text, String charset, @Nullable String twin, String notice) {}

  private static final String CLEAN = "id,name,price~1,Ann,1.5~2,Bob,20.25~";

  /** The file tells its reading. */
  static final List<Form> TOLD =
      List.of(
          told(
              "title",
              "Report,,~,,~" + CLEAN,
              CLEAN,
              "above the header is left out, from 'Report'"),
          told("narrow title", "Report, 2024~~" + CLEAN, CLEAN, "Report"),
          told("title above two columns", "Report,~a,b~x,1~", "a,b~x,1~", "Report"),
          told("title above texts", "Staff,~,~a,b~x,y~z,w~", "a,b~x,y~z,w~", "Staff"),
          told("export details", "From:,Ann,~Year:,2024,~,,~" + CLEAN, CLEAN, "From:"),
          told("groups", "Who,,What~" + CLEAN, CLEAN, "Who | What"),
          told("empty rows", ",,~,,~" + CLEAN, CLEAN, ""),
          told("margin", ",,~,a,b~,x,1~,y,2~", "a,b~x,1~y,2~", ""),
          told("sep", "sep=;~a;b~x;1~", "a,b~x,1~", ""),
          told("rare sep", "sep=^~a^b~x^1~", "a,b~x,1~", ""),
          told(
              "short row",
              "a,b,c~1,2,3~4,5~6,7,8~",
              "a,b,c~1,2,3~4,5,~6,7,8~",
              "'4 | 5' have fewer"),
          told("line of spaces", "a,b~1,2~  ~3,4~", "a,b~1,2~3,4~", ""),
          told("line ends", "a,b\r~1,\"x\r~y\"~2,z\r3,w~", "a,b~1,\"x\r~y\"~2,z~3,w~", ""),
          told("spaces", "id, name, price~1, Ann, 1.5~2, \"Bob\", 20.25~", CLEAN, ""),
          told("trailing separator", CLEAN.replace("~", ",~"), CLEAN, ""),
          told("fence", "```csv~" + CLEAN + "```~", CLEAN, "below the data"),
          told(
              "years", "land,2020,2021~DE,5,6~", "land,2020,2021~DE,5,6~", "is read as the header"),
          told("units", "a,b~(m),kg~1,2~3,4~", "a,b~1,2~3,4~", "row of units '(m) | kg'"),
          told(
              "total among numbers",
              CLEAN + "Total,,21.75~,,~Source: us,,~",
              CLEAN,
              "'Total | 21.75'"),
          told("total that adds up", "a;b~x;1,5~y;2~Summe;3,5~", "a,b~x,1.5~y,2~", "Summe"),
          told("decimal commas", "a;b~1,5;2,5~3,5;4,5~", "a,b~1.5,2.5~3.5,4.5~", ""),
          told("quoted decimal commas", "a,b~x,\"-1,5\"~y,2~", "a,b~x,-1.5~y,2~", ""),
          told(
              "without a header",
              "x;12a;1,5~y;13;2~z;1b;3~",
              "column0,column1,column2~x,12a,1.5~y,13,2~z,1b,3~",
              ""),
          told(
              "long ids",
              "1234567890123456789,NA~1234567890123456780,3~",
              "column0,column1~1234567890123456789,~1234567890123456780,3~",
              "NULL"),
          told(
              "ids of both lengths",
              "id,v~1234567890123456789,1~987654321098765432,2~NA,3~",
              "id,v~1234567890123456789,1~987654321098765432,2~,3~",
              "NULL"),
          told("wide title", "Station 7, Oslo, Norway~a,b~1,2~3,4~", "a,b~1,2~3,4~", "Station 7"),
          told(
              "German thousands",
              "a;b~1.234;1,5~12;1.000,25~",
              "a,b~1234,1.5~12,1000.25~",
              "column \"a\": '1.234' is read as 1234"),
          told(
              "English thousands",
              "a,b~\"1,234\",\"1,234.5\"~",
              "a,b~1234,1234.5~",
              "is read as 1234"),
          told("other thousands", "a;b~1\u00a0234,5;1'234~", "a,b~1234.5,1234~", ""),
          told(
              "gaps",
              "a,b,c~#N/A,NA,2024-01-02~2,DE,n/a~#DIV/0!,n/a,-~",
              "a,b,c~,NA,2024-01-02~2,DE,~,n/a,~",
              "'#N/A' is read as NULL"),
          told("gaps in one column", "a~1~n/a~~2~", "a~1~~~2~", "NULL"),
          told(
              "currency",
              "a,b~$5,5 €~\"-$1,200.50\",7 €~",
              "a,b~5,5~-1200.5,7~",
              "'$5' is read as 5"),
          told(
              "percent",
              "a,b~x,5%~y,100%~z,0.7 %~",
              "a,b~x,0.05~y,1~z,0.007~",
              "'5%' is read as 0.05"),
          told(
              "negatives",
              "a,b,c~(5),1.5-,−２~6,2,3~",
              "a,b,c~-5,-1.5,-2~6,2,3~",
              "'(5)' is read as -5"),
          told(
              "month first",
              "a,b~01/02/2024,3/25/2024 12:05 AM~",
              "a,b~2024-01-02,2024-03-25 00:05:00~",
              ""),
          told("two orders", "a,b~25/03/2024,03/26/2024~", "a,b~2024-03-25,2024-03-26~", ""),
          told(
              "month names", "a,b~2 Jan 2024,\"March 5, 2024\"~", "a,b~2024-01-02,2024-03-05~", ""),
          told(
              "odd names",
              "it's;\"a\"\"~b\";x;X;~1,5;2,5;3;4;5~",
              "it's,\"a\"\"~b\",x,X,~1.5,2.5,3,4,5~",
              ""),
          told(
              "repeated names",
              "a,a_1,a,A,n~1,2,3,4,NA~1,2,3,4,5~",
              "a,a_1,a,A,n~1,2,3,4,~1,2,3,4,5~",
              "NULL"),
          told(
              "NULLs first",
              ",,~1,a,NA~2,b,3~3,c,4~",
              "column0,column1,column2~,,~1,a,~2,b,3~3,c,4~",
              "NULL"),
          told(
              "spaced digits",
              "n,tel~a,22 123 456~b,91 234 567~",
              "n,tel~a,22123456~b,91234567~",
              "'22 123 456' is read as 22123456"),
          told("names like values", "Report,,~sup,inf,t~2,1,f~", "sup,inf,t~2,1,f~", "Report"),
          told("a backslash ends a cell", "a,b~NA,\"C:\\\"~2,x~", "a,b~,C:\\~2,x~", "NULL"),
          encoded("UTF-16", "Müller", ""),
          encoded("UTF-16LE", "Müller", ""),
          encoded("x-UTF-32LE-BOM", "Müller", ""),
          encoded("ISO-8859-1", "Größe", "windows-1252, as in 'Größe'"),
          encoded("windows-1252", "“café” – 5 €", "windows-1252"),
          encoded("Shift_JIS", "りんご表", "りんご"),
          encoded("windows-31j", "東京都", "東京都"));

  /** The file does not tell, or it is clean and only resembles one of the forms above. */
  static final List<Form> LEFT =
      List.of(
          left(
              "either order",
              "d,n~01/02/2024,1~",
              "column \"d\": '01/02/2024' is read as 2024-02-01"),
          left("no century", "d,n~01/02/24,1~25/03/24,2~", "%y/%m/%d"),
          left("lists beside points", "a;b~1.5;1,2~", "decimal_separator"),
          left("labels", "a,25%,$10~x,1,2~", ""),
          left("a region", "a,NA~x,1~", ""),
          left("either point", "a;b~x;1.234~", "decimal_separator"),
          left("either comma", "a,b~x,\"1,234\"~", "'1,234' is read as text"),
          left("both marks", "a;b~x;1.5~y;2,5~", "decimal_separator"),
          left("lists", "a\tb~x\t1,2~y\t10,5~", "decimal_separator"),
          left("currencies", "a,b~x,$5~y,€5~", "different units"),
          left("measures", "a,b~x,5 kg~y,6 g~", "with a unit"),
          left("footnotes", "a,b~x,(1)~y,(2)~", "negative"),
          left("a word", "a,b~x,1~y,about 5~z,2~", "'about 5' is read as text"),
          left("a company", "a,b~Shell,5~BP,4~Total,3~", "may be a total"),
          left("total beside a text", "a,b,c~1,Shell,UK~2,BP,UK~3,Total,F~", "may be a total"),
          left("long row", "a,b~1,2~3,4,5~6,7~", "has 3 cells"),
          left("long last row", "a,b~1,2~3,4,5~", "is left out"),
          left("hash", "a,b~1,2~#3,4~5,6~", "comments"),
          left("one year", "land,2024~DE,5~", "may be a header"),
          left("NULLs at the end", "a,b~1,2~,~", "rows of NULLs"),
          left("day numbers", "date,b~45293,2~", "1899-12-30"),
          left("clean", CLEAN, ""),
          left("marked", "\ufeff" + CLEAN, ""),
          left("empty", "", ""),
          left("header only", "a,b~", ""),
          left("no header", ",,~1,x,2020~2,y,2021~", ""),
          left("NULLs", "a,b~,~1,2~,~3,~", ""),
          left("three decimals", "a,b~x,1.234~", ""),
          left("semicolons", "a;b~1.5;1.234~", ""),
          left("day first", "d,e~01/02/2024,1~25/03/2024,2~", ""),
          left("dots", "d,n~01.02.2024,1~", ""),
          left(
              "codes",
              "zip;phone;ip;version~01234;+4930123;192.168.100.200;1.2.3~12345;n/a;10.100.100.100;1.10.0~",
              ""),
          left("house numbers", "a,b~x,1~y,2~z,12a~w,4~", ""),
          left("powers", "a,b~x,10²~y,10³~", ""),
          left("categories", "a,b~Total,1~x,1~Total,2~", ""),
          left("comments", "# by us~a,b~1,2~# later~3,4~", ""),
          left("single quotes", "a,b,c~1,'x,y',2~3,'z',4~", ""),
          left("backslashes", "a,b~1,\"x\\\",y\"~", ""),
          left("single quotes last", "1,'Doe, J'~2,'Roe, K'~", ""),
          left(
              "single quotes first",
              "'day (a;b)';y;who~" + "2024-01-02;2015;Roe, K~".repeat(12),
              ""),
          left("infinity first", "a,Infinity,~b,5.5,~c,6.5,~", ""),
          left("truth first", "12a,t,~10,f,~7,t,~3b,t,~", ""),
          left("a column of lists", "tags~a|b|c~c|d|e~e|f|g~g~", ""),
          left("sparse years", "Ann,2001,2005~Bob,,~Cy,,~Di,1999,2003~", ""),
          left("wide comment", "# Station 7, Oslo, Norway~day,temp~1,2.5~2,3.5~", ""),
          left("sparse last row", "zip,city~10115,Berlin~75001,Paris~SW1A 1AA,~", ""),
          left("a note as data", "a,b~x,1~Note: y,~", ""),
          left("series", ",value~model,resnet~lr,0.1~epochs,10~", "'resnet' is read as text"),
          left(
              "year first",
              "a,b~2024/01/05,25.03.2024~2024/01/26,26.03.2024~",
              "another date format"),
          left(
              "short years", "a,b~25/01/24,25.03.2024~26/01/24,26.03.2024~", "another date format"),
          left("prose", "text~hello, you~fine~", ""),
          left("index", ",a,b~0,x,1~1,y,2~", ""));

  private SavedForms() {}

  private static Form told(String name, String text, String twin, String notice) {
    return new Form(name, text, "UTF-8", twin, notice);
  }

  private static Form encoded(String charset, String word, String notice) {
    String text = "id,name~1," + word + "~";
    return new Form(charset, text, charset, text, notice);
  }

  private static Form left(String name, String text, String notice) {
    return new Form(name, text, "UTF-8", null, notice);
  }
}
