// The event arrives on standard input and the response goes to standard output. Each is a line of JSON and a body.
use std::error::Error;
use std::io::{stdin, Read};

fn main() -> Result<(), Box<dyn Error>> {
    let (mut head, mut body) = (String::new(), Vec::new());
    stdin().read_line(&mut head)?;
    stdin().read_to_end(&mut body)?;

    // Standard error is the app's log.
    eprintln!("Received {} bytes", body.len());

    println!("{}", r#"{"status":200,"headers":[["content-type","text/plain"]]}"#);
    println!("{} from Rust! The request had {} bytes.", std::env::var("GREETING")?, body.len());
    Ok(())
}
