import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.*;
import java.sql.DriverManager;
import java.util.*;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.*;

/** What applications put on top of the driver. */
public class Frameworks extends Checks {
  public interface Visits {
    @Insert("insert into visit (id, name, note) values (#{id}, #{name,jdbcType=VARCHAR}, #{note,jdbcType=CLOB})")
    int add(Map<String, Object> visit);

    @Insert("insert into visit (id) values (#{before} + 1)")
    @Options(useGeneratedKeys = true, keyProperty = "id", keyColumn = "id")
    int addNext(Map<String, Object> visit);

    @Select("select note from visit where id >= #{least} order by id")
    List<String> notes(int least);
  }

  @Entity(name = "Patient")
  public static class Patient {
    @Id @GeneratedValue Long id;
    @Version int version;
    String name;
    java.time.LocalDate born = java.time.LocalDate.of(1980, 2, 3);
    @Lob String history = "既往史";
  }

  @Entity(name = "Ward")
  public static class Ward {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    String name;
  }

  static HikariDataSource pool() {
    var pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setUsername(user);
    pool.setPassword(password);
    pool.setMaximumPoolSize(1);
    return pool;
  }

  static void all() {
    check("HikariCP replaces a killed session", c -> {
      try (var pool = pool()) {
        try (var first = pool.getConnection()) {
          String session = row(first, "select sid || ',' || serial# from v$session where sid = sys_context('userenv', 'sid')").getString(1);
          run(c, "alter system kill session '" + session + "'");
          fails(28, first, d -> row(d, "select 1 from dual"));
          same(false, first.isValid(60));
          pool.evictConnection(first);
        } catch (java.sql.SQLRecoverableException closing) { /* it is closed already */ }
        try (var second = pool.getConnection()) { same(1, row(second, "select 1 from dual").getInt(1)); }
      }
    });
    check("an address list whose first server is down", c -> {
      String[] live = url.split("//")[1].split("[:/]");
      String address = "(ADDRESS=(PROTOCOL=tcp)(HOST=" + live[0] + ")(PORT=%s))";
      String both = "(DESCRIPTION=(FAILOVER=on)" + address.formatted(1) + address.formatted(live[1]) + "(CONNECT_DATA=(SERVICE_NAME=" + live[2] + ")))";
      DriverManager.getConnection("jdbc:oracle:thin:@" + both, user, password).close();
    });
    check("MyBatis: a mapper, a batch, a CLOB and useGeneratedKeys", c -> {
      try (var pool = pool()) {
        var settings = new Configuration(new org.apache.ibatis.mapping.Environment("lab", new org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory(), pool));
        settings.addMapper(Visits.class);
        try (var session = new SqlSessionFactoryBuilder().build(settings).openSession(ExecutorType.BATCH)) {
          for (int id = 1; id < 4; id++) session.getMapper(Visits.class).add(Map.of("id", id, "note", "记录" + id));
          session.commit();
          same(List.of("记录2", "记录3"), session.getMapper(Visits.class).notes(2));
          var next = new HashMap<String, Object>(Map.of("before", 3));
          session.getMapper(Visits.class).addNext(next);
          session.commit();
          same("4", next.get("id").toString());
        }
      }
    });
    check("Hibernate: schema, entities, IDENTITY, versions, locks and paging", c -> {
      var settings = new org.hibernate.cfg.Configuration().addAnnotatedClass(Patient.class).addAnnotatedClass(Ward.class).setProperty("hibernate.hbm2ddl.auto", "create-drop");
      try (var pool = pool()) {
        settings.getProperties().put("hibernate.connection.datasource", pool);
        try (var factory = settings.buildSessionFactory()) {
          factory.inTransaction(s -> { for (int i = 0; i < 3; i++) s.persist(new Patient()); });
          factory.inTransaction(s -> s.find(Patient.class, 2L, LockModeType.PESSIMISTIC_WRITE).name = "乙");
          Patient found = factory.fromTransaction(s -> s.createQuery("from Patient order by id", Patient.class).setFirstResult(1).setMaxResults(1).getSingleResult());
          same(List.of("乙", 1, 1980, "既往史"), List.of(found.name, found.version, found.born.getYear(), found.history));
          for (long id = 1; id < 4; id++) same(id, factory.fromTransaction(s -> s.merge(new Ward())).id);
        }
      }
    });
  }
}
